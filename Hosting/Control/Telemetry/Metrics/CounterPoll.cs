using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RedisLib;
using RedisTopologies.Hosting.Control.Observation;
using RedisTopologies.Hosting.Control.Statistics;

namespace RedisTopologies.Hosting.Control.Telemetry.Metrics;

/// <summary>Reads the counters and the slow log of each node, over the observer's connections.</summary>
/// <remarks>The command statistics are large, so they aren't part of the observer's frequent polls.</remarks>
internal sealed class CounterPoll(string topology, TopologyObserver observer, TopologyMetrics metrics, Func<RedisEndpoint, string> getName)
{
    private static readonly RedisCommand InfoCommand = RedisCommand.Create("INFO", "server", "stats", "commandstats");

    /// <summary>The slow log of each node. The value is null if the node rejects <c>SLOWLOG</c>, so that it isn't asked again.</summary>
    private readonly ConcurrentDictionary<RedisEndpoint, SlowCommands?> _slowLogs = new();

    /// <summary>Updates the metrics, and logs the new slow commands.</summary>
    public Task RunAsync(ILogger logger, CancellationToken cancellationToken) =>
        Task.WhenAll(observer.Statistics.Nodes.Keys.Select(node => ReadAsync(node, logger, cancellationToken)));

    private async Task ReadAsync(RedisEndpoint node, ILogger logger, CancellationToken cancellationToken)
    {
        try
        {
            var connection = observer.Administrator.GetConnection(node);
            var info = ReplyFields.ParseInfo(await connection.ExecuteAsync(InfoCommand, cancellationToken).ConfigureAwait(false));
            metrics.Record(node, info);
            if (_slowLogs.GetOrAdd(node, _ => new()) is { } slowLog)
            {
                var reply = await connection.ExecuteAsync(SlowCommands.Query, cancellationToken).ConfigureAwait(false);
                foreach (var (command, duration) in slowLog.Read(reply, info))
                {
                    HostingLog.SlowCommand(logger, topology, command, duration.TotalMilliseconds, getName(node));
                }
            }
        }
        catch (RedisServerException failure) when (failure.Message.StartsWith("NOPERM", StringComparison.Ordinal)
            || failure.Message.Contains("unknown command", StringComparison.Ordinal))
        {
            _slowLogs[node] = null;
        }
        catch (Exception failure) when (failure is RedisException or ObjectDisposedException)
        {
            // The watcher reports a node that doesn't respond. Its counters keep their values until the next poll.
        }
    }
}
