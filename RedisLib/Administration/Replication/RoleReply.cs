using System.Globalization;
using RedisLib.Resp;

namespace RedisLib.Administration.Replication;

/// <summary>
/// The role of a data node, as ROLE tells it (https://redis.io/docs/latest/commands/role/), or INFO or HELLO where that is withheld.
/// </summary>
/// <param name="Role">The node's role.</param>
/// <param name="Master">A replica's master.</param>
/// <param name="IsLinkUp">Whether a replica is in sync with its master.</param>
/// <param name="IsCopying">Whether a replica is in a full synchronization, so that its data may be incomplete.</param>
/// <param name="Offset">
/// The number of bytes of the replication stream that it has; 0 for a replica that has copied nothing since its start, and in the reply
/// itself -1 for one that has lost its master.
/// </param>
/// <param name="Followers">A master's connected replicas, as they announce themselves.</param>
internal sealed record RoleReply(
    NodeRole Role, RedisEndpoint? Master, bool IsLinkUp, bool IsCopying, long Offset, IReadOnlyList<RedisEndpoint> Followers)
{
    public static RedisCommand Command { get; } = RedisCommand.Create("ROLE");

    /// <summary>A master of which nothing else is known.</summary>
    public static RoleReply LoneMaster { get; } = new(NodeRole.Master, null, IsLinkUp: true, IsCopying: false, 0, []);

    /// <summary>Whether <see cref="IsLinkUp"/> is reported by the node, and not assumed.</summary>
    public bool IsLinkKnown { get; init; } = true;

    /// <summary>Whether it is a replica that has lost its master or has not got its data yet.</summary>
    public bool IsCutOff => Role == NodeRole.Replica && !IsLinkUp;

    /// <summary>
    /// Whether a replica without its master still has its copy. One that was started since may be empty, and one that is just copying all
    /// may have little yet: both would answer that a key does not exist.
    /// </summary>
    public bool HasStaleCopy => IsCutOff && !IsCopying && Offset > 0;

    /// <summary>
    /// Reads <c>["master", offset, [[host, port, offset], ...]]</c>, <c>["slave", host, port, state, offset]</c> or
    /// <c>["sentinel", [name, ...]]</c>.
    /// </summary>
    public static RoleReply Parse(RespValue reply)
    {
        var fields = reply.AsArray();
        return fields[0].AsString() switch
        {
            "master" =>
                new RoleReply(
                    NodeRole.Master,
                    null,
                    IsLinkUp: true,
                    IsCopying: false,
                    fields[1].AsInt64(),
                    [.. fields[2].AsArray().Select(Follower)]),
            "slave" => new RoleReply(
                NodeRole.Replica,
                RedisEndpoint.Announced(fields[1].AsString(), (int)fields[2].AsInt64()),
                fields[3].AsString() == "connected",
                fields[3].AsString() == "sync",
                fields[4].AsInt64(),
                []),
            "sentinel" => new RoleReply(NodeRole.Sentinel, null, IsLinkUp: true, IsCopying: false, 0, []),
            _ => new RoleReply(NodeRole.Unknown, null, IsLinkUp: false, IsCopying: false, 0, []),
        };
    }

    /// <summary>
    /// Reads INFO replication: <c>role:master</c> with <c>slave0:ip=10.0.0.2,port=6379,state=online,offset=14,lag=0</c>, or
    /// <c>role:slave</c> with <c>master_host</c>, <c>master_port</c>, <c>master_link_status</c>, <c>master_sync_in_progress</c> and
    /// <c>slave_repl_offset</c>. Null when there is no role.
    /// </summary>
    public static RoleReply? ParseInfo(string text)
    {
        var fields = InfoReply.Parse(text);
        return fields.GetValueOrDefault("role") switch
        {
            "master" => new RoleReply(
                NodeRole.Master,
                null,
                IsLinkUp: true,
                IsCopying: false,
                fields.Number("master_repl_offset"),
                [.. fields.Values.Select(OnlineFollower).OfType<RedisEndpoint>()]),
            "slave" => new RoleReply(
                NodeRole.Replica,
                RedisEndpoint.Announced(fields.GetValueOrDefault("master_host", ""), (int)fields.Number("master_port")),
                fields.GetValueOrDefault("master_link_status") == "up",
                fields.Number("master_sync_in_progress") == 1,
                fields.Number("slave_repl_offset"),
                []),
            _ => null,
        };
    }

    /// <summary>
    /// Reads the fields <c>role</c> and <c>mode</c> of HELLO, which has nothing else of a replica. Null when there is no role.
    /// </summary>
    public static RoleReply? ParseHello(RespValue reply)
    {
        var fields = reply.AsMap();
        var role = fields.TryGetValue("role", out var named) ? named.AsString()
            : fields.TryGetValue("mode", out var mode) ? mode.AsString()
            : "";
        return role switch
        {
            "master" => LoneMaster,
            "replica" or "slave" => new RoleReply(NodeRole.Replica, null, IsLinkUp: true, IsCopying: false, 0, []) { IsLinkKnown = false },
            "sentinel" => new RoleReply(NodeRole.Sentinel, null, IsLinkUp: true, IsCopying: false, 0, []),
            _ => null,
        };
    }

    private static RedisEndpoint? OnlineFollower(string text)
    {
        var fields = text.Split(',')
            .Select(part => part.Split('=', 2))
            .Where(pair => pair.Length == 2)
            .ToLookup(pair => pair[0], pair => pair[1], StringComparer.Ordinal);
        return fields["state"].Contains("online")
            && int.TryParse(fields["port"].FirstOrDefault(), NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            ? RedisEndpoint.Announced(fields["ip"].First(), port)
            : null;
    }

    private static RedisEndpoint Follower(RespValue follower) =>
        RedisEndpoint.Announced(follower.AsArray()[0].AsString(), (int)follower.AsArray()[1].AsInt64());
}
