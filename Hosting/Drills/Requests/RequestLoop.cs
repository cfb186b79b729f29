using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Requests;

/// <summary>Sends one request every second, whether or not the earlier ones have completed, and keeps the results.</summary>
/// <param name="label">The name of the request in reports.</param>
/// <param name="send">Sends the request and returns its status.</param>
internal sealed class RequestLoop(string label, Func<CancellationToken, Task<string>> send)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The timeout of an HTTP request. It outlasts several consecutive Redis timeouts.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The delay before a failed request is retried. The retries end when the next request is due.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(125);

    [SuppressMessage("Security", "CA5359", Justification = "The endpoints are local, and the developer certificate may be untrusted.")]
    [SuppressMessage("Security", "MA0039", Justification = "The endpoints are local, and the developer certificate may be untrusted.")]
    private static readonly HttpClient Client = new(new SocketsHttpHandler
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        SslOptions = { RemoteCertificateValidationCallback = (_, _, _, _) => true },
    });

    private readonly Lock _gate = new();
    private readonly List<RequestResult> _results = [];
    private int _retries;

    public string Label => label;

    /// <summary>Gets the timeout, which also limits the requests that run at once.</summary>
    public TimeSpan Timeout { get; init; } = DefaultTimeout;

    /// <summary>Gets a value indicating whether the request has a safe HTTP method, so that it can be retried.</summary>
    public bool IsSafe { get; init; }

    public bool IsPaused { get; set; }

    /// <summary>Sets how many more times a safe request is retried after a server error. The retries aren't recorded.</summary>
    public void AllowRetries(int count) => Volatile.Write(ref _retries, IsSafe ? count : 0);

    /// <summary>Sends an HTTP request, discards the body of the response, and returns the status code.</summary>
    public static async Task<string> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using (request)
        {
            using var response = await Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken)
                .ConfigureAwait(false);
            await response.Content.CopyToAsync(Stream.Null, cancellationToken).ConfigureAwait(false);
            return ((int)response.StatusCode).ToString(CultureInfo.InvariantCulture);
        }
    }

    /// <summary>Sends the request until the token is canceled.</summary>
    /// <param name="delay">The time before the first request.</param>
    /// <param name="clock">The drill's clock.</param>
    /// <param name="stopping">A token that ends the loop and cancels its requests.</param>
    public async Task RunAsync(TimeSpan delay, DrillClock clock, CancellationToken stopping)
    {
        await Task.Delay(delay, clock.Time, stopping).ConfigureAwait(false);
        using var timer = new PeriodicTimer(Interval, clock.Time);
        do
        {
            _ = IsPaused ? null : RecordAsync(clock, stopping);
        }
        while (await timer.WaitForNextTickAsync(stopping).ConfigureAwait(false));
    }

    /// <summary>Sends the request without recording it.</summary>
    public async Task<RequestResult> SendOnceAsync(DrillClock clock, CancellationToken stopping)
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
    public void CopyTo(List<RequestResult> results, DrillClock clock)
    {
        lock (_gate)
        {
            results.Clear();
            results.AddRange(
                _results.Select(result => result.Status is null ? result with { Duration = clock.GetElapsed(result.Start) } : result));
        }
    }

    private async Task RecordAsync(DrillClock clock, CancellationToken stopping)
    {
        var (start, index) = (clock.Now, 0);
        lock (_gate)
        {
            index = _results.Count;
            _results.Add(new(start, Duration: 0, Status: null));
        }

        var result = await SendOnceAsync(clock, stopping).ConfigureAwait(false);
        lock (_gate)
        {
            _results[index] = result with { Start = start };
        }

        while (result.Status is ['5', _, _] && clock.GetElapsed(start) < (Interval - RetryDelay).TotalSeconds
            && Interlocked.Decrement(ref _retries) >= 0)
        {
            await Task.Delay(RetryDelay, clock.Time, stopping).ConfigureAwait(false);
            result = await SendOnceAsync(clock, stopping).ConfigureAwait(false);
        }
    }
}
