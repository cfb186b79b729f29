using RedisLib.Administration;
using RedisLib.Tests.Connections;
using TestServers;

namespace RedisLib.Tests.Administration;

public sealed class SharedConnectionTests
{
    [Fact]
    public async Task The_connection_to_a_server_outside_the_topology_is_kept_only_while_the_server_is_up()
    {
        await using var member = new ScriptedPeer(_ => Task.CompletedTask);
        await using var down = new ScriptedPeer(_ => Task.CompletedTask);
        await using var up = new ScriptedPeer(async session =>
        {
            await session.AcceptHelloAsync();
            await session.ReadAsync("QUIT");
        });
        TopologyNode[] nodes = [new(member.Endpoint)];
        await using var administrator =
            (INodeAdministrator)TopologyAdministrator.Create(new() { Mode = RedisMode.MasterReplica, DataNodes = nodes });
        var before = new[] { member, up, down }.Select(peer => administrator.GetConnection(peer.Endpoint)).ToArray();

        await Eventually.Is(() =>
        {
            administrator.SetDataNodes(nodes);
            return administrator.GetConnection(down.Endpoint) != before[2];
        });

        Assert.Same(before[0], administrator.GetConnection(member.Endpoint));
        Assert.Same(before[1], administrator.GetConnection(up.Endpoint));
    }
}
