using Microsoft.Extensions.Logging.Abstractions;
using RaftNode.Tests;
using RedisLib.Administration;
using RedisLib.Modes.Raft;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Raft;

public sealed class RaftAdministratorTests
{
    [Fact]
    public async Task Servers_form_a_group_in_which_every_node_is_a_voter()
    {
        await using var servers = await InProcess.StartNodesAsync(3, "--requirepass", "secret");
        await using var administrator = TopologyAdministrator.Create(servers.Specification);

        await administrator.FormAsync(CancellationToken.None);

        var description = await administrator.DescribeAsync(CancellationToken.None);
        Assert.Equal(TopologyHealth.Healthy, description.Health);
        Assert.Equal([servers.Servers[0].Endpoint], description.Masters);
        Assert.Equal(servers.Servers.Skip(1).Select(server => server.Endpoint), description.Replicas);
        Assert.Equal([1L, 2L, 3L], description.Nodes.Select(node => node.Raft!.Id));
        Assert.All(description.Nodes, node => Assert.True(node.Raft is { IsVoting: true, Term: > 0, CommitIndex: > 0 }));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_node_that_was_removed_while_it_was_down_does_not_block_formation()
    {
        await using var servers = await RaftGroupServers.StartAsync(3);
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        var id = await RaftGroupServers.InfoAsync(servers.Servers[2], "raft_node_id");
        await servers.Servers[2].KillAsync();
        await RaftGroupServers.SendAsync(await servers.LeaderAsync(), "RAFT.NODE", "REMOVE", id!);
        await servers.RestartAsync(servers.Servers[2]);
        await Eventually.Is(async () => (await administrator.DescribeAsync(CancellationToken.None)).Nodes.Count == 3);

        await administrator.FormAsync(CancellationToken.None);

        Assert.Equal(TopologyHealth.Degraded, (await administrator.DescribeAsync(CancellationToken.None)).Health);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Forming_again_changes_nothing_even_after_all_nodes_restart()
    {
        await using var servers = await RaftGroupServers.StartAsync(3);
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        var group = await RaftGroupServers.InfoAsync(servers.Servers[0], "raft_dbid");
        await RaftGroupServers.SendAsync(servers.Servers[0], "SET", "a", "1");

        await administrator.FormAsync(CancellationToken.None);
        foreach (var server in servers.Servers)
        {
            await server.KillAsync();
        }

        foreach (var server in servers.Servers)
        {
            await servers.RestartAsync(server);
        }

        await administrator.FormAsync(CancellationToken.None);

        Assert.Equal(group, await RaftGroupServers.InfoAsync(servers.Servers[2], "raft_dbid"));
        Assert.Equal("1", (await RaftGroupServers.SendAsync(await servers.LeaderAsync(), "GET", "a")).AsString());
        Assert.Equal("3", await RaftGroupServers.InfoAsync(servers.Servers[0], "raft_num_nodes"));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task No_group_is_bootstrapped_while_a_server_is_down()
    {
        await using var servers = await InProcess.StartNodesAsync(3);
        await servers.Servers[2].KillAsync();
        await using var administrator = CreateWithShortTimeout(servers);

        var error = await Assert.ThrowsAsync<RedisAdministrationException>(() => administrator.FormAsync(CancellationToken.None));

        Assert.Contains($"{servers.Servers[2].Endpoint}", error.Message, StringComparison.Ordinal);
        Assert.Equal("uninitialized", await RaftGroupServers.InfoAsync(servers.Servers[0], "raft_state"));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_server_can_join_a_degraded_group_that_has_a_node_down()
    {
        await using var servers = await InProcess.FormGroupAsync();
        await servers.Servers[0].KillAsync();
        await servers.LeaderAsync();
        var newNode = await servers.AddServerAsync();
        await using var administrator = CreateWithShortTimeout(servers);

        await administrator.FormAsync(CancellationToken.None);

        var description = await administrator.DescribeAsync(CancellationToken.None);
        Assert.Equal(TopologyHealth.Degraded, description.Health);
        Assert.Contains(newNode.Endpoint, description.Replicas);
        Assert.Single(description.Problems);
        await servers.RestartAsync(servers.Servers[0]);
        await administrator.FormAsync(CancellationToken.None);

        Assert.Equal("4", await RaftGroupServers.InfoAsync(servers.Servers[0], "raft_num_voting_nodes"));

        // Poll, because the description has details only for nodes that reply in time, and a busy node may be late.
        await Eventually.Is(async () =>
            (await administrator.DescribeAsync(CancellationToken.None)).Nodes.Count(node => node.Raft is { IsVoting: true }) == 4);
    }

    [Fact]
    public async Task A_server_that_lost_its_data_rejoins_as_a_new_node()
    {
        await using var servers = await InProcess.StartNodesAsync(3);
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        await RaftGroupServers.SendAsync(servers.Servers[0], "SET", "a", "1");
        var wiped = servers.Servers[2];
        await wiped.KillAsync();
        foreach (var file in Directory.EnumerateFileSystemEntries(wiped.DataDirectory).ToArray())
        {
            Delete(file);
        }

        await servers.RestartAsync(wiped);
        Assert.Equal("uninitialized", await RaftGroupServers.InfoAsync(wiped, "raft_state"));
        await administrator.FormAsync(CancellationToken.None);

        Assert.Equal("3", await RaftGroupServers.InfoAsync(wiped, "raft_num_nodes"));
        Assert.Equal("4", await RaftGroupServers.InfoAsync(wiped, "raft_node_id"));
        Assert.Equal(TopologyHealth.Healthy, (await administrator.DescribeAsync(CancellationToken.None)).Health);
    }

    [Fact]
    public async Task Forming_again_adds_a_new_node()
    {
        await using var servers = await InProcess.FormGroupAsync();
        await using var administrator = (IResizableAdministrator)TopologyAdministrator.Create(servers.Specification);
        await servers.AddServerAsync();
        administrator.SetDataNodes([.. servers.Servers.Select(server => new TopologyNode(server.Endpoint))]);

        await administrator.FormAsync(CancellationToken.None);

        Assert.Equal(4, (await administrator.DescribeAsync(CancellationToken.None)).Nodes.Count(node => node.Raft is { IsVoting: true }));
    }

    [Fact]
    public async Task Leadership_is_transferred_to_the_requested_node_or_to_any_follower()
    {
        await using var servers = await InProcess.FormGroupAsync();
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        var (first, third) = (servers.Servers[0].Endpoint, servers.Servers[2].Endpoint);

        var named = await administrator.FailOverAsync(third, CancellationToken.None);
        var description = await administrator.DescribeAsync(CancellationToken.None);
        var any = await administrator.FailOverAsync(null, CancellationToken.None);

        Assert.Equal(new FailoverResult(first, third), named);
        Assert.Equal([third], description.Masters);
        Assert.Equal(TopologyHealth.Healthy, description.Health);
        Assert.Equal(third, any.OldMaster);
        Assert.NotEqual(third, any.NewMaster);
        var error = await Assert.ThrowsAsync<RedisAdministrationException>(() =>
            administrator.FailOverAsync(any.NewMaster, CancellationToken.None));
        Assert.Contains("is already the primary", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_groups_are_not_merged_and_a_server_without_Raft_is_rejected()
    {
        await using var one = await InProcess.FormGroupAsync(1);
        await using var two = await InProcess.FormGroupAsync(1);
        await using var plain = await InProcess.StartAsync();

        Assert.Contains(
            "different Raft groups", await GetFormErrorAsync(one.Servers[0].Endpoint, two.Servers[0].Endpoint), StringComparison.Ordinal);
        Assert.Contains("raft.enabled", await GetFormErrorAsync(one.Servers[0].Endpoint, plain.Endpoint), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wrong_password_is_reported_immediately()
    {
        await using var servers = await InProcess.StartNodesAsync(1, "--requirepass", "secret");
        await using var administrator = TopologyAdministrator.Create(servers.Specification with { Password = "wrong" });

        var error = await Assert.ThrowsAsync<RedisAdministrationException>(() => administrator.FormAsync(CancellationToken.None));
        Assert.Contains("WRONGPASS", error.Message, StringComparison.Ordinal);
    }

    private static async Task<string> GetFormErrorAsync(params RedisEndpoint[] endpoints)
    {
        await using var administrator = TopologyAdministrator.Create(
            new TopologySpecification { Mode = RedisMode.Raft, DataNodes = [.. endpoints.Select(endpoint => new TopologyNode(endpoint))] });
        return (await Assert.ThrowsAsync<RedisAdministrationException>(() => administrator.FormAsync(CancellationToken.None))).Message;
    }

    /// <summary>Creates an administrator with a short timeout, so that tests don't wait a full minute for a server that is down.</summary>
    private static RaftAdministrator CreateWithShortTimeout(RaftGroupServers servers) =>
        new(
            servers.Specification,
            new AdministeredNodes(servers.Specification, NullLoggerFactory.Instance)) { Timeout = TimeSpan.FromSeconds(10) };

    private static void Delete(string path)
    {
        if (Directory.Exists(path))
        {
            Directory.Delete(path, recursive: true);
        }
        else
        {
            File.Delete(path);
        }
    }
}
