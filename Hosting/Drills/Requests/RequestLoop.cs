using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using RedisTopologies.Hosting.Drills.Judging;

namespace RedisTopologies.Hosting.Drills.Requests;

/// <summary>Sends one request every second, whether or not the earlier ones have completed, and keeps the results.</summary>
/// <param name="label">The name of the request in reports.</param>
/// <param name="send">Sends the request and returns its status.</param>
internal sealed class RequestLoop(string label, Func<CancellationToken, Task<string>> send)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The maximum number of results that are kept between two samples. The oldest are dropped.</summary>
    private const int MaxResults = 100;

    /// <summary>The timeout of a request. It also limits the number of requests that run at once.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    [SuppressMessage("Security", "CA5359", Justification = "The endpoints are local, and the developer certificate may be untrusted.")]
    [SuppressMessage("Security", "MA0039", Justification = "The endpoints are local, and the developer certificate may be untrusted.")]
    private static readonly HttpClient Client = new(new SocketsHttpHandler
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        SslOptions = { RemoteCertificateValidationCallback = (_, _, _, _) => true },
    });

    private readonly ConcurrentQueue<RequestResult> _completed = [];
    private readonly ConcurrentDictionary<TimeSpan, bool> _running = [];

    public string Label => label;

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
    /// <param name="now">Returns the time since the drill started.</param>
    /// <param name="time">The clock for delays.</param>
    /// <param name="stopping">A token that ends the loop and cancels its requests.</param>
    public async Task RunAsync(TimeSpan delay, Func<TimeSpan> now, TimeProvider time, CancellationToken stopping)
    {
        await Task.Delay(delay, time, stopping).ConfigureAwait(false);
        using var timer = new PeriodicTimer(Interval, time);
        do
        {
            _ = Task.Run(() => SendOnceAsync(now, time, stopping), stopping);
        }
        while (await timer.WaitForNextTickAsync(stopping).ConfigureAwait(false));
    }

    /// <summary>Returns the requests that are running, followed by those that have completed since the previous call.</summary>
    public List<RequestResult> Take(TimeSpan now)
    {
        List<RequestResult> results = [.. _running.Keys.Select(start => new RequestResult(label, start, now - start, Status: null))];
        while (_completed.TryDequeue(out var result))
        {
            results.Add(result);
        }

        return results;
    }

    private async Task SendOnceAsync(Func<TimeSpan> now, TimeProvider time, CancellationToken stopping)
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        var (start, token) = (now(), either.Token);
        _running[start] = true;
        string status;
        try
        {
            // A callback may block its thread or ignore its token.
            status = await Task.Run(() => send(token), token).WaitAsync(token).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            // The exception's message isn't reported, because it can contain keys and values.
            status = token.IsCancellationRequested ? "times out" : $"fails with {failure.GetType().Name}";
        }

        _completed.Enqueue(new(label, start, now() - start, status));
        _running.TryRemove(start, out _);
        if (_completed.Count > MaxResults)
        {
            _completed.TryDequeue(out _);
        }
    }
}
