using System.Collections.Concurrent;

namespace RaftNode.Raft.Host;

/// <summary>Runs work on other threads, and hands each outcome back to the event loop.</summary>
internal sealed class BackgroundWork(IGroupEnvironment environment)
{
    private readonly ConcurrentQueue<Action> _completions = new();

    /// <summary>Begins work that waits for the disk.</summary>
    public void Begin<T>(Func<T> work, Action<T> done) => environment.RunInBackground(() => Post(work(), done));

    /// <summary>Begins a request to another member.</summary>
    public void BeginRequest<T>(Func<Task<T>> request, Action<T> done) => _ = Task.Run(async () =>
    {
        Post(await request().ConfigureAwait(false), done);
        environment.Wake();
    });

    /// <summary>Calls back for the work that has ended.</summary>
    public void Complete()
    {
        while (_completions.TryDequeue(out var completion))
        {
            completion();
        }
    }

    private void Post<T>(T outcome, Action<T> done) => _completions.Enqueue(() => done(outcome));
}
