using System.Threading.Channels;
using RedisTopologies.Hosting.Model;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Control.Telemetry.Failovers;

/// <summary>Reads the nodes' console logs after a failover, and records its spans. The logs aren't followed at any other time.</summary>
internal sealed class FailoverTracer(TopologyPlan plan, AppHostServices services)
{
    /// <summary>The maximum number of queued updates. Additional updates are dropped.</summary>
    private const int MaxUpdates = 256;

    /// <summary>The maximum number of attempts to read the logs. Retries are needed if a phase hasn't ended or a log is delayed.</summary>
    private const int MaxReads = 4;

    private static readonly TimeSpan ReadDelay = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The maximum time from a promotion to a follower's span. A longer trace would make the other spans unreadable.</summary>
    private static readonly TimeSpan FollowerLimit = TimeSpan.FromMinutes(1);

    private readonly Channel<FailoverUpdate> _updates =
        Channel.CreateBounded<FailoverUpdate>(new BoundedChannelOptions(MaxUpdates) { FullMode = BoundedChannelFullMode.DropWrite });

    public void Add(FailoverUpdate update)
    {
        if (update.Failover.Trace.Id is not null && !(update.Follower?.Time.Earliest - update.Failover.Outcome.Latest > FollowerLimit))
        {
            _updates.Writer.TryWrite(update);
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await foreach (var (failover, follower) in _updates.Reader.ReadAllAsync(cancellationToken).ConfigureAwait(false))
        {
            if (follower is var (node, time))
            {
                var spans = await ReadAsync(failover, [], [node, failover.NewPrimary!], cancellationToken).ConfigureAwait(false);
                var started = services.GetState(node)?.StartTimeStamp?.ToUniversalTime();
                failover.Trace.AddChild(spans.BuildFollower(node, time, started));
            }
            else
            {
                await TraceOutcomeAsync(failover, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task TraceOutcomeAsync(Failover failover, CancellationToken cancellationToken)
    {
        string[] nodes = [.. plan.Members.Select(node => node.Name)];
        var builder = await ReadAsync(failover, plan.Resource.FailoverPhases, nodes, cancellationToken).ConfigureAwait(false);
        var spans = builder.Build(isSynchronous: plan.Resource.VotesOnMembership);
        failover.Trace.Complete(spans[0]);
        foreach (var phase in spans.Skip(1))
        {
            failover.Trace.AddChild(phase);
        }
    }

    private async Task<FailoverSpans> ReadAsync(
        Failover failover, IReadOnlyList<FailoverPhase> phases, string[] nodes, CancellationToken cancellationToken)
    {
        var spans = new FailoverSpans(failover, phases, ServerLog.Empty);
        for (var reads = 0; reads < MaxReads && failover.NewPrimary is not null && !spans.IsComplete; reads++)
        {
            await Task.Delay(reads * ReadDelay, services.Time, cancellationToken).ConfigureAwait(false);
            var logs = await Task.WhenAll(nodes.Select(node => ReadLogAsync(node, failover.Earliest, cancellationToken)))
                .ConfigureAwait(false);
            spans = new(failover, phases, new(logs.SelectMany(entries => entries)));
        }

        return spans;
    }

    private async Task<List<ServerLog.Entry>> ReadLogAsync(string node, DateTimeOffset since, CancellationToken cancellationToken)
    {
        List<ServerLog.Entry> entries = [];
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(ReadTimeout);
        try
        {
            var log = services.ResourceLoggers.GetAllAsync(plan.Nodes.First(one => one.Name == node));
            await foreach (var lines in log.WithCancellation(timeout.Token).ConfigureAwait(false))
            {
                entries.AddRange(lines.Select(line => ServerLog.Parse(node, line.Content)).OfType<ServerLog.Entry>()
                    .Where(entry => entry.Time >= since - ServerLog.Tolerance));
            }
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            // Aspire doesn't document how reading a log can fail. Without the log, the spans have the times that polling found.
        }

        return entries;
    }
}
