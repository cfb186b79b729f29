using System.Diagnostics;
using System.Globalization;
using RedisLib;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Control.Lifecycle;

namespace RedisTopologies.Hosting.Dashboard.Commands;

/// <summary>Implements the <c>fill</c> command, which writes test data using the same client library as applications.</summary>
internal static class FillCommand
{
    /// <summary>
    /// The number of keys to write. It is large enough to reach every master of a cluster and small enough to finish in about a second.
    /// </summary>
    public const int Count = 10_000;

    /// <summary>The maximum number of concurrent writes, which is enough to saturate one connection.</summary>
    private const int MaxConcurrentWrites = 64;

    /// <summary>The timeout for each write. It is long enough to wait out a failover or a busy server.</summary>
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(10);

    public static async Task<ExecuteCommandResult> ExecuteAsync(ExecuteCommandContext context, RunningTopology topology)
    {
        var start = Stopwatch.GetTimestamp();
        try
        {
            var options = await topology.GetClientOptionsAsync(context.CancellationToken).ConfigureAwait(false) with
            {
                CommandTimeout = WriteTimeout / 2,
                OperationTimeout = WriteTimeout,
            };
            var connection = RedisConnection.Create(options, topology.Services.Loggers);
            await using (connection.ConfigureAwait(false))
            {
                var result = connection is IRedisClusterConnection cluster
                    ? await cluster.FillAsync(Count, context.CancellationToken).ConfigureAwait(false)
                    : await FillAsync(connection, context.CancellationToken).ConfigureAwait(false);
                return CommandResults.Success(
                    $"{result.Count:N0} keys written",
                    FormatTable(result, topology.Controller, Stopwatch.GetElapsedTime(start)),
                    CommandResultFormat.Markdown,
                    displayImmediately: true);
            }
        }
        catch (RedisException exception)
        {
            return CommandResults.Failure(exception.Message);
        }
    }

    private static async Task<FillResult> FillAsync(IRedisConnection connection, CancellationToken cancellationToken)
    {
        var value = "test data"u8.ToArray();
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrentWrites, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, Count, options, async (number, token) =>
            await connection.WriteAsync($"fill:{number}", value, token).ConfigureAwait(false)).ConfigureAwait(false);
        return new FillResult(Count, connection.MasterEndpoint is { } master ? [new MasterFill(master, [], Count)] : []);
    }

    private static string FormatTable(FillResult result, TopologyController controller, TimeSpan elapsed)
    {
        var table = MarkdownTable.Write(["primary", "slots", "keys"], result.Masters.Select(share => (string[])
            [controller.GetName(share.Master), string.Join(' ', share.Slots), share.Count.ToString("N0", CultureInfo.InvariantCulture)]));
        return string.Create(CultureInfo.InvariantCulture, $"{table}\n{result.Count:N0} keys in {elapsed.TotalSeconds:0.0} s.\n");
    }
}
