using RedisLib;
using TestServers;

namespace Hosting.Tests.Control;

/// <summary>
/// Simulates Docker Desktop networking with processes on loopback addresses. Apps connect to localhost, while nodes announce a different
/// address that changes when the machine joins another network.
/// </summary>
[Trait("Duration", "Long")]
public sealed class DesktopRunTests
{
    private static readonly RedisMode[] Modes = [RedisMode.MasterReplica, RedisMode.Sentinel, RedisMode.Cluster];

    [Fact]
    public async Task Persistent_topologies_work_through_localhost_after_the_announced_address_changes()
    {
        using var folder = new TemporaryDirectory();
        for (var run = 1; run <= 2; run++)
        {
            var address = $"127.0.0.{run + 1}";
            await using var application = await TestApplication.BeginAsync(builder =>
            {
                IResourceBuilder<RedisTopologyResource>[] topologies =
                [
                    builder.AddRedisReplication(nameof(RedisMode.MasterReplica)),
                    builder.AddRedisSentinel(nameof(RedisMode.Sentinel)),
                    builder.AddRedisCluster(nameof(RedisMode.Cluster)),
                ];
                Array.ForEach(topologies, topology => topology
                    .WithRuntime(RedisRuntime.Process)
                    .WithAnnounceAddress(address)
                    .WithDataDirectory(Path.Combine(folder.Path, topology.Resource.Name)));
            });
            foreach (var mode in Modes)
            {
                await application.WaitUntilHealthyAsync($"{mode}");
                var text = await application.ConnectionStringAsync($"{mode}");
                text = text!.Replace(address, "localhost", StringComparison.Ordinal);
                var options = RedisConnectionString.Parse(mode, text) with { OperationTimeout = TimeSpan.FromSeconds(30) };
                await using var connection = RedisConnection.Create(options);
                await connection.WriteAsync($"run-{run}", "kept"u8.ToArray());
                await Eventually.Is(async () => (await connection.ReadAsync("run-1")).Text == "kept");
            }
        }
    }
}
