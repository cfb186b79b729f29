using RaftNode.Tests.Commands;
using TestServers;

namespace RaftNode.Tests.Server.Features.Acl;

/// <summary>Tests that ACL user changes in a Raft group take effect only when they are committed.</summary>
public sealed class UncommittedUsersTests
{
    private static readonly string[] Configured = ["--user", "app", "on", ">s3cret", "+@all", "~*"];

    [Theory]
    [InlineData("ACL SETUSER ghost on >s3cret +@all", "acl|setuser")]
    [InlineData("ACL SETUSER kept +config", "acl|setuser")]
    [InlineData("ACL DELUSER kept", "acl|deluser")]
    [InlineData("RAFT.USER FORGET app", "raft.user")]
    public async Task A_change_without_a_majority_has_no_effect_before_or_after_a_restart(string change, string command)
    {
        await using var group = await InProcess.FormGroupAsync(2, [.. InProcess.LongElectionTimeout, .. Configured]);
        var leader = await group.LeaderAsync();
        using var admin = Connect(leader);
        using var observer = Connect(leader);
        admin.Do("ACL SETUSER kept on >s3cret +acl", "ACL DELUSER app", "CONFIG RESETSTAT");
        var committed = observer.Text("ACL LIST");
        using var kept = Connect(leader).As("kept");

        await group.Servers.Single(server => server != leader).KillAsync();
        await ExecuteAsync(admin, observer, change, command);

        AssertUnchanged(kept);
        await group.RestartAsync(leader);
        using var restarted = Connect(leader).As("kept");
        AssertUnchanged(restarted);

        void AssertUnchanged(TestConnection client)
        {
            Assert.Equal(committed, client.Text("ACL LIST"));
            Assert.StartsWith("NOPERM", client.Text("CONFIG GET raft.secret"));
            Assert.StartsWith("WRONGPASS", client.Text("AUTH ghost s3cret"));
            Assert.StartsWith("WRONGPASS", client.Text("AUTH app s3cret"));
        }
    }

    [Fact]
    public async Task A_user_cannot_undo_a_revocation_that_is_waiting_to_commit()
    {
        await using var group = await InProcess.FormGroupAsync(2, [.. InProcess.LongElectionTimeout, .. Configured]);
        var leader = await group.LeaderAsync();
        var follower = await RaftGroupServers.InfoAsync(group.Servers.Single(server => server != leader), "raft_node_id");
        using var admin = Connect(leader);
        using var observer = Connect(leader);
        using var app = Connect(leader).As("app");
        observer.Do($"RAFT.DEBUG CUTOFF {follower}");
        await ExecuteAsync(admin, observer, "ACL SETUSER app -@all", "acl|setuser");

        app.Send(CommandRunner.Words("ACL SETUSER app +@all"));
        await Eventually.Is(() => observer.Text("CLIENT LIST").Contains("cmd=acl|setuser user=app", StringComparison.Ordinal));
        observer.Do("RAFT.DEBUG CUTOFF");

        Assert.Equal("OK", admin.Receive().ToString());
        Assert.StartsWith("NOPERM", app.Receive().ToString());
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_deposed_leader_drops_its_uncommitted_change_and_keeps_the_committed_ones()
    {
        await using var group = await InProcess.FormGroupAsync(3, [.. InProcess.LongElectionTimeout, .. Configured]);
        var leader = await group.LeaderAsync();
        var others = group.Servers.Where(server => server != leader).ToArray();
        using var admin = Connect(leader);
        using var observer = Connect(leader);
        admin.Do("ACL SETUSER agreed on >s3cret +@all", "ACL DELUSER app");
        observer.As("agreed").Do("CONFIG RESETSTAT");
        await Task.WhenAll(others.Select(server => server.KillAsync()));
        await ExecuteAsync(admin, observer, "ACL SETUSER lost", "acl|setuser");

        leader.Pause();
        await Task.WhenAll(others.Select(server => group.RestartAsync(server)));
        using var successor = Connect(await group.LeaderAsync(except: leader));
        await Eventually.Is(() => successor.Text("ACL SETUSER later") == "OK");
        leader.Resume();

        await Eventually.Is(() =>
        {
            var users = observer.Text("ACL USERS");
            Assert.Matches(@"^\[agreed, default(, later)?\]$", users);
            return users.Contains("later", StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task A_change_is_appended_to_the_file_and_survives_a_restart()
    {
        await using var group = await InProcess.FormGroupAsync(1, Configured);
        var server = group.Servers[0];
        using var admin = Connect(server);
        admin.Do([.. Enumerable.Range(0, 200).Select(number => $"ACL SETUSER user{number} on >s3cret +get")]);
        var before = await File.ReadAllTextAsync(GetUsersFile(server));

        admin.Do("ACL DELUSER user7");

        var after = await File.ReadAllTextAsync(GetUsersFile(server));
        Assert.StartsWith($"{before}deleted user7\ncommit ", after, StringComparison.Ordinal);
        var users = admin.Text("ACL LIST");
        await group.RestartAsync(server);
        using var restarted = Connect(server);
        Assert.Equal(users, restarted.Text("ACL LIST"));
    }

    [Fact]
    public async Task A_file_of_version_1_is_in_effect_until_the_log_is_committed()
    {
        await using var group = await InProcess.FormGroupAsync(2, Configured);
        var leader = await group.LeaderAsync();
        var follower = group.Servers.Single(server => server != leader);
        Assert.Equal("1", await RaftGroupServers.SendForTextAsync(leader, "ACL", "DELUSER", "app"));
        await follower.KillAsync();
        await leader.KillAsync();
        await File.WriteAllTextAsync(GetUsersFile(leader), "raftnode-users 1\ndeleted app\nuser stray on resetchannels -@all\n");

        await group.RestartAsync(leader);
        Assert.Equal("[default, stray]", await RaftGroupServers.SendForTextAsync(leader, "ACL", "USERS"));

        await group.RestartAsync(follower);
        await Eventually.Is(async () => await RaftGroupServers.SendForTextAsync(leader, "ACL", "USERS") == "[default]");
    }

    /// <summary>Sends an ACL change and waits until the leader has executed it, without reading the reply.</summary>
    private static async Task ExecuteAsync(TestConnection author, TestConnection observer, string change, string command)
    {
        author.Send(CommandRunner.Words(change));
        await Eventually.Is(() => observer.Text("INFO commandstats").Contains($"cmdstat_{command}:calls=1,", StringComparison.Ordinal));
    }

    private static string GetUsersFile(RaftNodeProcess server) => Path.Combine(server.DataDirectory, "raft", "users");

    private static TestConnection Connect(RaftNodeProcess server) => new(server.Endpoint.Port);
}
