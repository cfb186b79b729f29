namespace Failover.Partitions;

/// <summary>Identifies one writer of the partition benchmark, which is one row of its results.</summary>
/// <param name="Deployment">The topology.</param>
/// <param name="Client">The client library.</param>
/// <param name="Waits">Whether the client waits for one replica to acknowledge each write.</param>
internal sealed record Scenario(Deployment Deployment, Client Client, bool Waits)
{
    public string ClientName => Client == Client.StackExchange ? "StackExchange.Redis" : "RedisLib";

    public string Remedy => (Deployment.HasMinReplicas, Waits) switch
    {
        (false, false) => "None",
        (false, true) => "WAIT",
        (true, false) => "min-replicas",
        (true, true) => "Both",
    };
}
