using RedisLib;
using RedisLib.Administration;

namespace TestServers;

/// <summary>
/// A set of standalone Redis servers and Sentinels that aren't monitoring anything yet. The first server is intended to be the master.
/// </summary>
public sealed class SentinelServers : ServerGroup
{
    /// <summary>The service name that the Sentinels use for the master.</summary>
    public const string ServiceName = "mymaster";

    /// <inheritdoc/>
    public override TopologySpecification Specification => new()
    {
        Mode = RedisMode.Sentinel,
        DataNodes = ToNodes(DataNodes),
        Sentinels = ToNodes(Sentinels),
        ServiceName = ServiceName,
        Password = Password,
        Tls = Certificates?.Tls,
    };

    /// <summary>Starts the Sentinels and the servers that will become the master and its replicas.</summary>
    public static async Task<SentinelServers> StartAsync(
        int replicas = 2, int sentinels = 3, string? password = null, Certificates? certificates = null, params string[] configLines)
    {
        var dataNodes = await StartAsync(
            1 + replicas, new RedisProcessOptions { Password = password, Certificates = certificates, ConfigLines = configLines });
        return new()
        {
            DataNodes = dataNodes,
            Sentinels = await StartAsync(
                sentinels, new RedisProcessOptions { Password = password, Certificates = certificates, IsSentinel = true }),
            Password = password,
            Certificates = certificates,
        };
    }
}
