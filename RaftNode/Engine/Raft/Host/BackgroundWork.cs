using System.Collections.Concurrent;

namespace RaftNode.Raft.Host;

/// <summary>Runs work on background threads and passes each result back to the event loop.</summary>
internal sealed class BackgroundWork(IRaftEnvironment environment)
{
    private readonly ConcurrentQueue<Action> _completions = new();

    /// <summary>Starts blocking disk I/O on a background thread.</summary>
    public void Begin<T>(Func<T> work, Action<T> done) => environment.RunInBackground(() => Post(work(), done));

    /// <summary>Starts an asynchronous request to another node.</summary>
    public void BeginRequest<T>(Func<Task<T>> request, Action<T> done) => _ = Task.Run(async () =>
    {
        Post(await request().ConfigureAwait(false), done);
        environment.Wake();
    });

    /// <summary>Invokes the callbacks of all completed work.</summary>
    public void Complete()
    {
        while (_completions.TryDequeue(out var completion))
        {
            completion();
        }
    }

    private void Post<T>(T result, Action<T> done) => _completions.Enqueue(() => done(result));
}
