using RedisLib.Resp;

namespace RedisLib.Administration.Replication;

/// <summary>Inspects <c>INFO commandstats</c> to find out which commands a server has run since it started.</summary>
internal static class CommandStats
{
    /// <summary>
    /// The commands that are not flagged as writes but that change the server's replication role or reset its statistics.
    /// </summary>
    private static readonly string[] StateChangingCommands = ["replicaof", "slaveof", "failover", "config|resetstat"];

    private static readonly RedisCommand Command = RedisCommand.Create("INFO", "commandstats");

    /// <summary>Returns whether a node has run any command that may have changed its data or replication role since it started.</summary>
    /// <exception cref="RedisAdministrationException">The node didn't respond.</exception>
    public static async Task<bool> HasChangedAsync(AdministeredNodes nodes, RedisEndpoint node, CancellationToken cancellationToken)
    {
        var served = Parse((await nodes.RunAsync(node, Command, cancellationToken).ConfigureAwait(false)).AsString());
        if (served.Count == 0)
        {
            return false;
        }

        var kinds = RedisCommand.Create("COMMAND", [(RedisArgument)"INFO", .. served.Select(name => (RedisArgument)name)]);
        return served.Any(StateChangingCommands.Contains)
            || AnyWrites(await nodes.RunAsync(node, kinds, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>
    /// Extracts the command names from lines such as <c>cmdstat_get:calls=21,usec=175,...</c> and <c>cmdstat_config|set:calls=1,...</c>.
    /// Commands with <c>calls=0</c> are omitted, because the server rejected them without running them.
    /// </summary>
    private static List<string> Parse(string statistics)
    {
        const string Prefix = "cmdstat_";
        return
        [
            .. InfoReply.Parse(statistics)
                .Where(field => field.Key.StartsWith(Prefix, StringComparison.Ordinal)
                    && !field.Value.StartsWith("calls=0,", StringComparison.Ordinal))
                .Select(field => field.Key[Prefix.Length..]),
        ];
    }

    /// <summary>
    /// Returns whether a <c>COMMAND INFO</c> reply includes a write command. A command that the server no longer recognizes is treated as a
    /// write.
    /// </summary>
    private static bool AnyWrites(RespValue kinds) =>
        kinds.AsArray().Any(kind => kind.IsNull || kind.AsArray()[2].AsArray().Any(flag => flag.AsString() == "write"));
}
