using System.Globalization;

namespace RedisTopologies.Hosting.Experiments;

/// <summary>Sends writes with ascending IDs, one at a time unless a write times out, and records their results.</summary>
internal sealed class CheckWriter(Func<int, Task> write, int firstId, CheckRecorder recorder, WriteCheckOptions options, TimeProvider time)
{
    /// <summary>The maximum number of writes in a check, which is over half an hour at the default interval.</summary>
    public const int MaxWrites = 100_000;

    /// <summary>The maximum number of unfinished writes. Each one may hold a connection or a thread.</summary>
    private const int MaxPendingWrites = 256;

    /// <summary>The number of writes that are sent at once to expose a race. It is about the number that overlap during a fault.</summary>
    private const int ConcurrentWrites = 4;

    /// <summary>The number of times that concurrent writes are sent, because a race doesn't show every time.</summary>
    private const int ConcurrentRounds = 10;

    private readonly List<Task> _pending = [];
    private int _count;

    /// <summary>Gets the ID of the next write.</summary>
    public int NextId => firstId + _count;

    /// <summary>Writes until the token is canceled. A later call continues with the next ID.</summary>
    /// <exception cref="FaultCheckException">The write limit was reached.</exception>
    public async Task RunAsync(CancellationToken stopping)
    {
        while (_count < MaxWrites)
        {
            stopping.ThrowIfCancellationRequested();
            var interval = Task.Delay(options.Interval, time, stopping);
            var current = StartWrite();
            await current.WaitAsync(options.WriteTimeout, time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await interval.ConfigureAwait(false);
            if (_pending.Count >= MaxPendingWrites)
            {
                await Task.WhenAny(_pending).WaitAsync(stopping).ConfigureAwait(false);
            }

            // A write task fails only if the IsRejection callback throws.
            await (_pending.Find(task => task.IsFaulted) ?? Task.CompletedTask).ConfigureAwait(false);
            _pending.RemoveAll(task => task.IsCompletedSuccessfully);
        }

        throw new FaultCheckException(string.Create(
            CultureInfo.InvariantCulture,
            $"The check reached its limit of {MaxWrites} writes. Increase {nameof(options.Interval)} or shorten the fault."));
    }

    /// <summary>Sends several rounds of concurrent writes, and waits for each round up to the write timeout.</summary>
    public async Task WriteConcurrentlyAsync(CancellationToken cancellationToken)
    {
        for (var round = 0; round < ConcurrentRounds; round++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            await Task.WhenAll(Enumerable.Range(0, ConcurrentWrites).Select(_ => StartWrite()))
                .WaitAsync(options.WriteTimeout, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await DrainAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits for the unfinished writes, up to the drain timeout. Call this after <see cref="RunAsync"/> has ended.</summary>
    public async Task DrainAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(_pending).WaitAsync(options.DrainTimeout, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
    }

    private Task StartWrite()
    {
        _pending.Add(WriteAsync(firstId + _count++));
        return _pending[^1];
    }

    private async Task WriteAsync(int id)
    {
        var index = recorder.Begin(id);
        try
        {
            // Use the thread pool, because the delegate may block before it returns a task.
            await Task.Run(() => write(id)).ConfigureAwait(false);
            recorder.Finish(index, WriteOutcome.Acknowledged, error: null);
        }
        catch (Exception failure)
        {
            var isRejected = options.IsRejection?.Invoke(failure) ?? WriteRejections.IsCertain(failure);
            recorder.Finish(index, isRejected ? WriteOutcome.Rejected : WriteOutcome.Unknown, failure.Message);
        }
    }
}
