using RedisTopologies.Hosting.Control.Statistics;

namespace RedisTopologies.Hosting.Experiments;

/// <summary>Specifies how a command uses the data.</summary>
internal enum CommandAccess
{
    None,
    Read,
    Write,
}

/// <summary>Holds the counters of a node that clients advance, but heartbeats, health checks and the AppHost's polls don't.</summary>
/// <remarks>The replication offset isn't one of them. Pings and Sentinel messages advance it, and a single server has none.</remarks>
/// <param name="WriteCalls">The number of successful calls of write commands, including those in scripts and transactions.</param>
/// <param name="UnsavedChanges">The number of changes to the data since the last snapshot.</param>
/// <param name="ReadCalls">The number of successful calls of commands that return data.</param>
/// <param name="Lookups">The number of keys that were looked up for reading.</param>
/// <param name="Errors">The number of error replies.</param>
internal readonly record struct NodeActivity(long WriteCalls, long UnsavedChanges, long ReadCalls, long Lookups, long Errors)
{
    private const string CommandPrefix = "cmdstat_";

    /// <summary>The commands that can read without a key lookup. They count even if a node doesn't allow <c>COMMAND</c>.</summary>
    private static readonly string[] ReadsWithoutLookup = ["incrby", "hincrby", "scan", "keys", "dbsize"];

    /// <summary>Returns the names of the commands in the <c>commandstats</c> section of an <c>INFO</c> reply.</summary>
    public static IEnumerable<string> GetCommands(IReadOnlyDictionary<string, string> info) =>
        info.Keys.Where(field => field.StartsWith(CommandPrefix, StringComparison.Ordinal)).Select(field => field[CommandPrefix.Length..]);

    /// <summary>Parses the <c>persistence</c>, <c>stats</c> and <c>commandstats</c> sections of an <c>INFO</c> reply.</summary>
    public static NodeActivity Parse(IReadOnlyDictionary<string, string> info, IReadOnlyDictionary<string, CommandShape> shapes)
    {
        long Get(string field) => info.GetNumber(field);
        long CountCalls(Func<string, bool> include) => GetCommands(info).Where(include).Sum(name => ParseCalls(info[CommandPrefix + name]));
        return new(
            CountCalls(name => shapes.GetValueOrDefault(name).Access == CommandAccess.Write),
            Get("rdb_changes_since_last_save"),
            CountCalls(name => shapes.GetValueOrDefault(name).Access == CommandAccess.Read || ReadsWithoutLookup.Contains(name)),
            Get("keyspace_hits") + Get("keyspace_misses"),
            Get("total_error_replies"));
    }

    /// <summary>
    /// Returns a lower bound of the writes since an earlier sample. The calls only grow, whereas a snapshot resets the unsaved changes.
    /// Those are still useful, because they count each element of a batch.
    /// </summary>
    public long CountWritesSince(NodeActivity earlier) =>
        Math.Max(GetGrowth(earlier.WriteCalls, WriteCalls), UnsavedChanges - earlier.UnsavedChanges);

    /// <summary>Returns the reads since an earlier sample. <c>SCAN</c> looks up no key, and <c>GETEX</c> is a write command.</summary>
    public long CountReadsSince(NodeActivity earlier) =>
        Math.Max(GetGrowth(earlier.ReadCalls, ReadCalls), GetGrowth(earlier.Lookups, Lookups));

    /// <summary>Determines whether a client has sent a request since an earlier sample.</summary>
    public bool HasServedSince(NodeActivity earlier) =>
        UnsavedChanges > earlier.UnsavedChanges || this with { UnsavedChanges = earlier.UnsavedChanges } != earlier;

    /// <summary>Returns the growth of a counter. A decrease means that a restart or <c>CONFIG RESETSTAT</c> has reset it.</summary>
    private static long GetGrowth(long before, long after) => after >= before ? after - before : after;

    /// <summary>Returns the successful calls in a value such as <c>calls=21,usec=175,rejected_calls=0,failed_calls=1</c>.</summary>
    private static long ParseCalls(string statistics)
    {
        var fields = ReplyFields.ParseList(statistics);
        return fields.GetNumber("calls") - fields.GetNumber("failed_calls");
    }
}
