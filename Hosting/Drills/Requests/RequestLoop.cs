using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Requests;

/// <summary>Starts a pass of some traffic every second, whether or not the earlier ones have completed, and keeps the results.</summary>
internal sealed class RequestLoop(ITraffic traffic)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The delay before a failed request is retried. The retries end when the next request is due.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(125);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, List<(double Pass, RequestResult Result)>> _results =
        traffic.Labels.ToDictionary(one => one, _ => new List<(double, RequestResult)>());

    private int _retries;

    public ITraffic Traffic => traffic;

    /// <summary>Gets the timeout, which also limits the requests that run at once.</summary>
    public TimeSpan Timeout { get; init; } = DrillRequest.DefaultTimeout;

    public bool IsPaused { get; set; }

    /// <summary>Sets how many more times a safe request is retried after a server error. The retries aren't recorded.</summary>
    public void AllowRetries(int count) =>
        Volatile.Write(ref _retries, traffic is SingleRequest { Request.Method: "GET" or "HEAD" } ? count : 0);

    /// <summary>Sends the traffic until the token is canceled.</summary>
    /// <param name="delay">The time before the first request.</param>
    /// <param name="clock">The drill's clock.</param>
    /// <param name="stopping">A token that ends the loop and cancels its requests.</param>
    public async Task RunAsync(TimeSpan delay, DrillClock clock, CancellationToken stopping)
    {
        await Task.Delay(delay, clock.Time, stopping).ConfigureAwait(false);
        using var timer = new PeriodicTimer(Interval, clock.Time);
        do
        {
            // Every request of a journey counts from the start of its pass, so that its impact includes those that were held up.
            var start = clock.Now;
            _ = IsPaused ? null : traffic.RunAsync((label, send) => RecordAsync(label, start, send, clock, stopping), stopping);
        }
        while (await timer.WaitForNextTickAsync(stopping).ConfigureAwait(false));
    }

    /// <summary>Sends a request without recording it.</summary>
    public async Task<RequestResult> SendOnceAsync(Func<CancellationToken, Task<string>> send, DrillClock clock, CancellationToken stopping)
    {
        using var timeout = new CancellationTokenSource(Timeout, clock.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        var (start, token) = (clock.Now, either.Token);
        string? status;
        try
        {
            // A callback may block its thread or ignore its token.
            status = await Task.Run(() => send(token), token).WaitAsync(token).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            // The exception's message isn't reported, because it can contain keys and values.
            status = stopping.IsCancellationRequested ? null
                : token.IsCancellationRequested ? "times out"
                : $"fails with {failure.GetType().Name}";
        }

        return new(start, clock.GetElapsed(start), status);
    }

    /// <summary>Replaces the contents of a list with all results so far, including the requests that are still running.</summary>
    public void CopyTo(string label, List<RequestResult> results, DrillClock clock)
    {
        lock (_gate)
        {
            results.Clear();
            results.AddRange(_results[label].OrderBy(one => one.Pass).Select(one => new RequestResult(
                one.Pass, one.Result.Status is null ? clock.GetElapsed(one.Result.Start) : one.Result.Duration, one.Result.Status)
            {
                Wait = label == traffic.Labels[0] ? 0 : Math.Round(one.Result.Start - one.Pass, 2),
            }));
        }
    }

    private async Task<RequestResult> RecordAsync(
        string label, double start, Func<CancellationToken, Task<string>> send, DrillClock clock, CancellationToken stopping)
    {
        var (results, index) = (_results[label], 0);
        lock (_gate)
        {
            index = results.Count;
            results.Add((start, new(clock.Now, Duration: 0, Status: null)));
        }

        var result = await SendOnceAsync(send, clock, stopping).ConfigureAwait(false);
        lock (_gate)
        {
            results[index] = (start, result);
        }

        while (result.Status is ['5', _, _] && clock.GetElapsed(start) < (Interval - RetryDelay).TotalSeconds
            && Interlocked.Decrement(ref _retries) >= 0)
        {
            await Task.Delay(RetryDelay, clock.Time, stopping).ConfigureAwait(false);
            result = await SendOnceAsync(send, clock, stopping).ConfigureAwait(false);
        }

        return result;
    }
}
