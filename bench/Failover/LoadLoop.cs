using System.Collections.Concurrent;

namespace Failover;

/// <summary>Describes a completed request.</summary>
/// <param name="IsWrite">Whether the request was a write.</param>
/// <param name="Key">The key that was accessed.</param>
/// <param name="Started">The start time, relative to the start of the load.</param>
/// <param name="Duration">The request's latency.</param>
/// <param name="ServedBy">The node that acknowledged the write, or <see langword="null"/> for reads and failed writes.</param>
/// <param name="Error">The kind of failure, or <see langword="null"/> on success.</param>
internal sealed record Outcome(bool IsWrite, string Key, TimeSpan Started, TimeSpan Duration, string? ServedBy, string? Error)
{
    /// <summary>Gets the completion time, relative to the start of the load.</summary>
    public TimeSpan Ended => Started + Duration;
}

/// <summary>
/// Generates an open-loop load at a fixed rate. Requests alternate between writing a new key and reading an existing key.
/// </summary>
/// <param name="target">The target that receives the requests.</param>
/// <param name="requestsPerSecond">The request rate.</param>
/// <param name="prefix">The prefix for written keys.</param>
/// <param name="readKey">Returns the existing key to read for a given request number.</param>
internal sealed class LoadLoop(ITarget target, int requestsPerSecond, string prefix, Func<int, string> readKey)
{
    private readonly ConcurrentQueue<Outcome> _outcomes = new();
    private readonly long _start = TimeProvider.System.GetTimestamp();

    /// <summary>Gets the time elapsed since the load started.</summary>
    public TimeSpan Elapsed => TimeProvider.System.GetElapsedTime(_start);

    /// <summary>Gets the requests that have completed so far.</summary>
    public IReadOnlyCollection<Outcome> Outcomes => _outcomes;

    /// <summary>Sends requests until cancellation is requested, and then waits for the outstanding requests to complete.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        var requests = new List<Task>();
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1.0 / requestsPerSecond));
        for (var i = 0; !stop.IsCancellationRequested; i++)
        {
            requests.Add(i % 2 == 0 ? WriteAsync($"{prefix}:{i}") : ReadAsync(readKey(i)));
            await timer.WaitForNextTickAsync(CancellationToken.None);
        }

        await Task.WhenAll(requests);
    }

    private Task WriteAsync(string key) => RecordAsync(isWrite: true, key, async () => await target.WriteAsync(key, key));

    private Task ReadAsync(string key) => RecordAsync(isWrite: false, key, async () =>
        await target.ReadAsync(key) == key ? null : throw new InvalidDataException("wrong value"));

    private async Task RecordAsync(bool isWrite, string key, Func<Task<string?>> request)
    {
        var started = Elapsed;
        try
        {
            var servedBy = await request();
            _outcomes.Enqueue(new Outcome(isWrite, key, started, Elapsed - started, servedBy, null));
        }
        catch (Exception exception)
        {
            var kind = exception switch
            {
                RedisLib.RedisUnavailableException unavailable => unavailable.MayHaveBeenApplied ? "unknown outcome" : "unavailable",
                RequestFailedException failed => failed.Message,
                _ => exception.GetType().Name,
            };
            _outcomes.Enqueue(new Outcome(isWrite, key, started, Elapsed - started, null, kind));
        }
    }
}
