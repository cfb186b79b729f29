using RedisLib;
using RedisLib.Administration;

namespace TestServers;

/// <summary>A set of standalone Redis servers for a master-replica topology. The first server is intended to be the master.</summary>
public sealed class MasterReplicaServers : ServerGroup
{
    /// <inheritdoc/>
    public override TopologySpecification Specification => new()
    {
        Mode = RedisMode.MasterReplica,
        DataNodes = ToNodes(DataNodes),
        Password = Password,
        Tls = Certificates?.Tls,
    };

    /// <summary>Starts the servers that will become the master and its replicas.</summary>
    public static async Task<MasterReplicaServers> StartAsync(
        int replicas = 2, string? password = null, Certificates? certificates = null, params string[] configLines) => new()
    {
        DataNodes = await StartAsync(
            1 + replicas, new RedisProcessOptions { Password = password, Certificates = certificates, ConfigLines = configLines }),
        Password = password,
        Certificates = certificates,
    };
}
