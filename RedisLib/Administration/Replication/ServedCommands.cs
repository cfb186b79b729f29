using RedisLib.Resp;

namespace RedisLib.Administration.Replication;

/// <summary>The commands that a server has served since its start, as INFO commandstats counts them.</summary>
internal static class ServedCommands
{
    /// <summary>The commands that are not flagged as writes, but change the server's master or reset its statistics.</summary>
    private static readonly string[] ChangesOfPlace = ["replicaof", "slaveof", "failover", "config|resetstat"];

    private static readonly RedisCommand Command = RedisCommand.Create("INFO", "commandstats");

    /// <summary>Asks a node whether any of them has changed its data or its place in the topology.</summary>
    /// <exception cref="RedisAdministrationException">The node does not answer.</exception>
    public static async Task<bool> HaveChangedAsync(AdministeredNodes nodes, RedisEndpoint node, CancellationToken cancellationToken)
    {
        var served = Parse((await nodes.RunAsync(node, Command, cancellationToken).ConfigureAwait(false)).AsString());
        if (served.Count == 0)
        {
            return false;
        }

        var kinds = RedisCommand.Create("COMMAND", [(RedisArgument)"INFO", .. served.Select(name => (RedisArgument)name)]);
        return served.Any(ChangesOfPlace.Contains) || AnyWrites(await nodes.RunAsync(node, kinds, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>
    /// Reads the names of lines such as <c>cmdstat_get:calls=21,usec=175,...</c> and <c>cmdstat_config|set:calls=1,...</c>.
    /// </summary>
    private static List<string> Parse(string statistics)
    {
        const string Prefix = "cmdstat_";
        return
        [
            .. InfoReply.Parse(statistics).Keys
                .Where(name => name.StartsWith(Prefix, StringComparison.Ordinal))
                .Select(name => name[Prefix.Length..]),
        ];
    }

    /// <summary>
    /// Reads <c>[[name, arity, [flag, ...], ...], ...]</c>. A command that the server does not know any more is null and may have been a
    /// write.
    /// </summary>
    private static bool AnyWrites(RespValue kinds) =>
        kinds.AsArray().Any(kind => kind.IsNull || kind.AsArray()[2].AsArray().Any(flag => flag.AsString() == "write"));
}
