using System.Collections.Concurrent;

namespace RaftNode.Consensus.Joining;

/// <summary>Runs requests to other members on the thread pool, and hands their outcomes back to the event loop.</summary>
internal sealed class BackgroundRequests(IGroupEnvironment environment) : IDisposable
{
    private readonly ConcurrentQueue<Action> _completions = new();
    private readonly CancellationTokenSource _ending = new();

    /// <summary>Is cancelled when the server ends.</summary>
    public CancellationToken Ending => _ending.Token;

    public void Begin<T>(Func<Task<T>> request, Action<T> done) => _ = Task.Run(async () =>
    {
        var outcome = await request().ConfigureAwait(false);
        _completions.Enqueue(() => done(outcome));
        environment.Wake();
    });

    /// <summary>Calls back for the requests that have ended.</summary>
    public void Complete()
    {
        while (_completions.TryDequeue(out var completion))
        {
            completion();
        }
    }

    public void Dispose()
    {
        _ending.Cancel();
        _ending.Dispose();
    }
}
