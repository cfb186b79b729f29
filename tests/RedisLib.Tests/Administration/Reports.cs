using RedisLib.Administration;
using RedisLib.Administration.Replication;

namespace RedisLib.Tests.Administration;

/// <summary>Creates data node reports for tests. All nodes share one host name and are identified by port.</summary>
internal static class Reports
{
    public static RedisEndpoint At(int port) => new("h", port);

    public static DataNodeReport Master(int port, params int[] replicas) =>
        new(At(port), new RoleReply(NodeRole.Master, null, IsLinkUp: true, IsCopying: false, 0, [.. replicas.Select(At)]), null);

    public static DataNodeReport Replica(int port, int of, bool isLinkUp = true, long offset = 1) =>
        new(At(port), new RoleReply(NodeRole.Replica, At(of), isLinkUp, IsCopying: false, offset, []), null);

    public static DataNodeReport SyncingReplica(int port, int of)
    {
        var report = Replica(port, of, isLinkUp: false);
        return report with { Role = report.Role! with { IsCopying = true } };
    }

    public static DataNodeReport UnresponsiveNode(int port) => new(At(port), null, $"h:{port} is silent");
}
