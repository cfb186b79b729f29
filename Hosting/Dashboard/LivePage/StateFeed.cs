using System.Text.Json;
using Microsoft.AspNetCore.Http;
using RedisTopologies.Hosting.Control;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Streams the state of the application to connected pages, as one JSON object per line.</summary>
/// <remarks>Nothing is queued: a slow page skips to the latest state.</remarks>
internal sealed class StateFeed(IReadOnlyList<RunningTopology> topologies, PageDrills drills, TimeProvider time)
{
    /// <summary>The maximum number of connected pages. Browsers open six connections to a server, and commands need one.</summary>
    public const int MaxStreams = 5;

    /// <summary>The polling interval. It leaves time to detect an unresponsive node within half a second.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>The interval at which an empty line is sent while nothing changes, so that a page can detect a hung AppHost.</summary>
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(1);

    private readonly TopologyMonitor[] _monitors = [.. topologies.Select(topology => new TopologyMonitor(topology))];
    private int _streams;

    /// <summary>Gets the number of connected pages.</summary>
    public int Streams => Volatile.Read(ref _streams);

    /// <summary>Streams the state until the page disconnects. Returns an error if too many pages are connected; otherwise, null.</summary>
    public async Task<ApiResponse?> StreamAsync(HttpContext context, ExperimentSlot experiments, CancellationToken stopping)
    {
        if (Interlocked.Increment(ref _streams) > MaxStreams)
        {
            Interlocked.Decrement(ref _streams);
            return ApiResponse.Error(
                StatusCodes.Status429TooManyRequests, $"The live page is already open in {MaxStreams} tabs. Close one of them.");
        }

        using var closed = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, stopping);
        try
        {
            context.Response.ContentType = "application/x-ndjson";
            await WriteChangesAsync(context.Response, experiments, closed.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (closed.IsCancellationRequested)
        {
            // The page was closed, or the AppHost is shutting down.
        }
        finally
        {
            Interlocked.Decrement(ref _streams);
        }

        return null;
    }

    private async Task WriteChangesAsync(HttpResponse response, ExperimentSlot experiments, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        var (sent, sentAt) = (Array.Empty<string>(), time.GetTimestamp());
        do
        {
            var views = await Task.WhenAll(_monitors.Select(monitor => monitor.ObserveAsync(cancellationToken))).ConfigureAwait(false);
            var skips = experiments.PreviewSkips();
            object[] messages =
            [
                new { topologies = views },
                new { drills = drills.GetViews() },
                new { experiment = experiments.GetView() },
                new { skips, risks = ExperimentSlot.PreviewRisks(views, skips) },
            ];
            var lines = Array.ConvertAll(messages, message => JsonSerializer.Serialize(message, ApiResponse.Json));
            var changes = string.Join('\n', lines.Except(sent));
            if (changes.Length > 0 || time.GetElapsedTime(sentAt) >= HeartbeatInterval)
            {
                await response.WriteAsync($"{changes}\n", cancellationToken).ConfigureAwait(false);
                (sent, sentAt) = (lines, time.GetTimestamp());
            }
        }
        while (await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false));
    }
}
