using System.Globalization;
using RedisLib.Resp;

namespace RedisLib.Administration.Replication;

/// <summary>
/// Represents a data node's role, as reported by <c>ROLE</c> (https://redis.io/docs/latest/commands/role/), or by <c>INFO</c> or
/// <c>HELLO</c> if <c>ROLE</c> is not allowed.
/// </summary>
/// <param name="Role">The node's role.</param>
/// <param name="Master">The master, if the node is a replica.</param>
/// <param name="IsLinkUp">Whether the replica is in sync with its master.</param>
/// <param name="IsCopying">Whether the replica is performing a full resynchronization, so its data may be incomplete.</param>
/// <param name="Offset">
/// The replication offset. It is 0 for a replica that has not synchronized since it started. <c>ROLE</c> reports -1 for a replica that is
/// disconnected from its master.
/// </param>
/// <param name="Replicas">The announced endpoints of the master's connected replicas.</param>
internal sealed record RoleReply(
    NodeRole Role, RedisEndpoint? Master, bool IsLinkUp, bool IsCopying, long Offset, IReadOnlyList<RedisEndpoint> Replicas)
{
    public static RedisCommand Command { get; } = RedisCommand.Create("ROLE");

    /// <summary>Gets a reply that represents a master whose offset and replicas are unknown.</summary>
    public static RoleReply StandaloneMaster { get; } = new(NodeRole.Master, null, IsLinkUp: true, IsCopying: false, 0, []);

    /// <summary>Gets whether <see cref="IsLinkUp"/> was reported by the node rather than assumed.</summary>
    public bool IsLinkKnown { get; init; } = true;

    /// <summary>Gets whether the node is a replica that is disconnected from its master or has not finished synchronizing.</summary>
    public bool IsDisconnected => Role == NodeRole.Replica && !IsLinkUp;

    /// <summary>
    /// Gets whether a disconnected replica still has its replicated data. A replica that has restarted or is in a full resynchronization
    /// doesn't qualify, because it could report existing keys as missing.
    /// </summary>
    public bool HasStaleCopy => IsDisconnected && !IsCopying && Offset > 0;

    /// <summary>
    /// Parses a <c>ROLE</c> reply: <c>["master", offset, [[host, port, offset], ...]]</c>, <c>["slave", host, port, state, offset]</c>, or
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
                    [.. fields[2].AsArray().Select(ParseReplica)]),
            "slave" => new RoleReply(
                NodeRole.Replica,
                RedisEndpoint.FromAnnounced(fields[1].AsString(), (int)fields[2].AsInt64()),
                fields[3].AsString() == "connected",
                fields[3].AsString() == "sync",
                fields[4].AsInt64(),
                []),
            "sentinel" => new RoleReply(NodeRole.Sentinel, null, IsLinkUp: true, IsCopying: false, 0, []),
            _ => new RoleReply(NodeRole.Unknown, null, IsLinkUp: false, IsCopying: false, 0, []),
        };
    }

    /// <summary>Parses an <c>INFO replication</c> reply. Returns null if the reply doesn't contain a role.</summary>
    /// <remarks>A master lists its replicas in lines such as <c>slave0:ip=10.0.0.2,port=6379,state=online,offset=14,lag=0</c>.</remarks>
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
                fields.GetNumber("master_repl_offset"),
                [.. fields.Values.Select(ParseOnlineReplica).OfType<RedisEndpoint>()]),
            "slave" => new RoleReply(
                NodeRole.Replica,
                RedisEndpoint.FromAnnounced(fields.GetValueOrDefault("master_host", ""), (int)fields.GetNumber("master_port")),
                fields.GetValueOrDefault("master_link_status") == "up",
                fields.GetNumber("master_sync_in_progress") == 1,
                fields.GetNumber("slave_repl_offset"),
                []),
            _ => null,
        };
    }

    /// <summary>
    /// Parses the <c>role</c> and <c>mode</c> fields of a <c>HELLO</c> reply, which has no other replication details. Returns null if the
    /// reply doesn't contain a role.
    /// </summary>
    public static RoleReply? ParseHello(RespValue reply)
    {
        var fields = reply.AsMap();
        var role = fields.TryGetValue("role", out var named) ? named.AsString()
            : fields.TryGetValue("mode", out var mode) ? mode.AsString()
            : "";
        return role switch
        {
            "master" => StandaloneMaster,
            "replica" or "slave" => new RoleReply(NodeRole.Replica, null, IsLinkUp: true, IsCopying: false, 0, []) { IsLinkKnown = false },
            "sentinel" => new RoleReply(NodeRole.Sentinel, null, IsLinkUp: true, IsCopying: false, 0, []),
            _ => null,
        };
    }

    private static RedisEndpoint? ParseOnlineReplica(string text)
    {
        var fields = text.Split(',')
            .Select(part => part.Split('=', 2))
            .Where(pair => pair.Length == 2)
            .ToLookup(pair => pair[0], pair => pair[1], StringComparer.Ordinal);
        return fields["state"].Contains("online")
            && int.TryParse(fields["port"].FirstOrDefault(), NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            ? RedisEndpoint.FromAnnounced(fields["ip"].First(), port)
            : null;
    }

    private static RedisEndpoint ParseReplica(RespValue replica) =>
        RedisEndpoint.FromAnnounced(replica.AsArray()[0].AsString(), (int)replica.AsArray()[1].AsInt64());
}
