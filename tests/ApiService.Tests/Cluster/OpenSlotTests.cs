using System.Net;
using ApiService.Tests.Support;
using RedisLib.Slots;
using TestServers;

namespace ApiService.Tests.Cluster;

public sealed class OpenSlotTests
{
    [Theory]
    [InlineData("RedisLib")]
    [InlineData("StackExchange")]
    [Trait("Duration", "Long")]
    public async Task A_written_key_is_readable_while_its_slot_is_migrating(string client)
    {
        const string Key = "moving";
        await using var servers = await ClusterServers.StartAsync();
        await Support.Topologies.FormAsync(servers);
        await using var api = new RunningApi(new Dictionary<string, string>(
            Support.Topologies.SettingsFor(servers)) { ["Redis:Client"] = client, ["Redis:OperationTimeout"] = "00:00:10" });
        await Eventually.Is(async () => (await api.GetAsync("/cluster/nodes")).GetArrayLength() == 6);
        await servers.OpenSlotAsync(HashSlot.Of(Key));

        await api.WriteAsync("/cache", Key, "found");

        for (var i = 0; i < 10; i++)
        {
            Assert.Equal("found", (await api.GetAsync($"/cache?key={Key}")).GetProperty("value").GetString());
        }

        await api.GetAsync($"/cache?key={Key}-not", HttpStatusCode.NotFound);
    }
}
