using System.Diagnostics;
using Microsoft.Extensions.Logging;
using RedisLib.Telemetry;

namespace RedisLib.Routing;

/// <summary>
/// Runs a topology refresh in a background loop, one refresh at a time. Each refresh determines the delay before the next, and a trigger
/// skips that delay. Triggers that arrive during a refresh are coalesced into one more refresh.
/// </summary>
internal sealed class RefreshLoop : IAsyncDisposable
{
    /// <summary>The minimum delay between refreshes, so that a burst of redirections doesn't cause a burst of topology queries.</summary>
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(20);

    private readonly Func<CancellationToken, Task<TimeSpan>> _refresh;
    private readonly ILogger _logger;
    private readonly string _topology;
    private readonly ChangeSignal _triggered = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly Task _loop;
    private int _isClosing;

    /// <summary>Starts the loop and runs the first refresh immediately.</summary>
    /// <param name="topology">The topology name to use in log messages.</param>
    /// <param name="refresh">Performs one refresh and returns the delay before the next.</param>
    /// <param name="logger">The logger for failed refreshes.</param>
    public RefreshLoop(string topology, Func<CancellationToken, Task<TimeSpan>> refresh, ILogger logger)
    {
        _topology = topology;
        _refresh = refresh;
        _logger = logger;
        _loop = Task.Run(RunAsync);
    }

    /// <summary>
    /// Requests an immediate refresh. Connections call this method while they close, so it is safe to call after disposal.
    /// </summary>
    public void Trigger() => _triggered.Set();

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isClosing, 1) == 0)
        {
            await _closing.CancelAsync().ConfigureAwait(false);
            await _loop.ConfigureAwait(false);
            _closing.Dispose();
        }

        await _loop.ConfigureAwait(false);
    }

    private async Task RunAsync()
    {
        // Run under an unsampled activity to keep the periodic topology queries out of traces.
        using var background = new Activity(RedisTelemetry.BackgroundActivity) { ActivityTraceFlags = ActivityTraceFlags.None };
        Activity.Current = null;
        background.Start();
        try
        {
            while (true)
            {
                // Capture the signal first so that a trigger during the refresh causes another refresh.
                var triggered = _triggered.Next;
                var pause = await RefreshAsync().ConfigureAwait(false);
                await Task.Delay(MinInterval, _closing.Token).ConfigureAwait(false);
                await triggered.WaitAsync(pause, _closing.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                _closing.Token.ThrowIfCancellationRequested();
            }
        }
        catch (OperationCanceledException) when (_closing.IsCancellationRequested)
        {
            // The connection is closing.
        }
    }

    private async Task<TimeSpan> RefreshAsync()
    {
        try
        {
            return await _refresh(_closing.Token).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            // Keep the loop running even if a node returns an invalid reply. Don't log errors that occur during shutdown.
            if (!_closing.IsCancellationRequested)
            {
                _logger.RoundFailed(exception, _topology);
            }

            return RefreshIntervals.Unstable;
        }
    }
}
