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
    [Theory]
    [NightlyData(RedisMode.MasterReplica)]
    [NightlyData(RedisMode.Sentinel)]
    [InlineData(RedisMode.Cluster)]
    public async Task A_persistent_topology_works_through_localhost_after_the_announced_address_changes(RedisMode mode)
    {
        using var folder = new TemporaryDirectory();
        for (var run = 1; run <= 2; run++)
        {
            var address = $"127.0.0.{run + 1}";
            await using var application = await TestApplication.StartAsync(
                builder => TestTopologies.Add(builder, mode).WithAnnounceAddress(address).WithDataDirectory(folder.Path));
            var text = (await application.ConnectionStringAsync("cache"))!.Replace(address, "localhost", StringComparison.Ordinal);
            var options = RedisConnectionString.Parse(mode, text) with { OperationTimeout = TimeSpan.FromSeconds(30) };
            await using var connection = RedisConnection.Create(options);
            await connection.WriteAsync($"run-{run}", "kept"u8.ToArray());
            await Eventually.Is(async () => (await connection.ReadAsync("run-1")).Text == "kept");
        }
    }
}
