using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Routing;

namespace Hosting.Tests.Control.Routing;

public sealed class RelayRouteTests
{
    private static readonly RedisEndpoint Old = new("127.0.0.1", 1);
    private static readonly RedisEndpoint New = new("127.0.0.1", 2);
    private static readonly RelayRoute ToOld = new RelayRoute().To(Old);

    [Fact]
    public void Clients_of_an_unresponsive_primary_stay_connected_and_new_clients_wait()
    {
        var route = ToOld.After(Observed(NodeRole.Unknown));
        Assert.Equal((RelayAction.Forward, false), (route.ActionFor(Old), route.AcceptsClients));
    }

    [Fact]
    public void Clients_of_a_demoted_primary_are_disconnected_even_before_there_is_a_new_one()
    {
        var route = ToOld.After(Observed(NodeRole.Replica));
        Assert.Equal((RelayAction.Close, false), (route.ActionFor(Old), route.AcceptsClients));
    }

    [Fact]
    public void A_pause_lasts_until_another_node_is_the_primary()
    {
        var paused = (ToOld with { IsPaused = true }).After(Observed(NodeRole.Master, Old));
        Assert.Equal((RelayAction.Wait, false), (paused.ActionFor(Old), paused.AcceptsClients));

        var moved = paused.After(Observed(NodeRole.Unknown, New));
        Assert.Equal((RelayAction.Close, RelayAction.Forward, true), (moved.ActionFor(Old), moved.ActionFor(New), moved.AcceptsClients));
    }

    private static TopologyDescription Observed(NodeRole oldRole, params RedisEndpoint[] masters) =>
        new(RedisMode.Sentinel, TopologyHealth.Degraded, [], masters, [], [new NodeDescription(Old, oldRole, null, [], null)]);
}
