using System.Text;
using RaftNode.Tests.Commands;
using RedisLib;
using TestServers;

namespace RaftNode.Tests.Server.Features.Acl;

/// <summary>
/// A fixture that provides a Raft group with a configured ACL user and follower proxying. A long election timeout keeps the leader stable
/// on a busy machine.
/// </summary>
public sealed class GroupWithUsers : IAsyncLifetime
{
    public static string[] Settings =>
    [
        "--raft.election-timeout", "4000", "--raft.follower-proxy", "yes",
        "--user", "app", "on", ">s3cret", "+@read", "+@write", "+@connection", "~app:*",
    ];

    public RaftGroupServers Group { get; private set; } = null!;

    public async Task InitializeAsync() => Group = await InProcess.FormGroupAsync(3, Settings);

    public async Task DisposeAsync() => await Group.DisposeAsync();
}

public sealed class RaftUsersTests(GroupWithUsers shared) : IClassFixture<GroupWithUsers>
{
    /// <summary>A read that a follower replies to only after it has applied all previously committed entries.</summary>
    private const string CatchUp = "GET a";

    private readonly RaftGroupServers _group = shared.Group;

    [Fact]
    public async Task A_forwarded_command_runs_with_the_permissions_of_its_client()
    {
        using var client = await ConnectToFollowerAsync();
        client.Do("SET other 1", "ACL SETUSER scripts on >s3cret +@all -@admin ~app:*", CatchUp);
        client.As("scripts").Do("SET app:f 1", "MULTI", "INCR app:f", "EXEC", "SELECT 1", "RAFT.ONCE 7 1 0 SET app:f 1");

        Assert.Equal(UserConnections.NoKeys, client.Text("SET other 2"));
        Assert.Equal(UserConnections.NoKeys, client.Text("RAFT.ONCE 7 1 0 SET other 2"));
        Assert.Contains("'acl|setuser'", client.Text("RAFT.ONCE 7 2 0 ACL SETUSER scripts allkeys"));
        Assert.Equal(UserConnections.NoKeys, client.Text("RAFT.ONCE 7 3 0 RAFT.ONCE 7 4 0 SET other 2"));
        Assert.Contains("can't access", client.Text("EVAL \"return redis.call('SET', 'other', 2)\" 0"));
        Assert.Contains("GET option of SORT denied", client.Text("SORT app:l GET *"));
        client.As("default").Do("SET other 3");
    }

    [Fact]
    public async Task A_restricted_user_cannot_impersonate_another_user()
    {
        using var client = Connect(await _group.LeaderAsync());
        client.Do("ACL SETUSER almost on >s3cret ~* &* +@all -acl");

        Assert.StartsWith("NOPERM", client.As("almost").Text("RAFT.AS default"));
        Assert.StartsWith("NOPERM", client.Text("RAFT.USER FORGET almost"));
        Assert.StartsWith("ERR", client.Text("RAFT.USER KEEP \"user almost on nopass +@all\""));
    }

    [Fact]
    public async Task A_deleted_user_is_disconnected_from_followers()
    {
        using var admin = Connect(await _group.LeaderAsync());
        using var client = await ConnectToFollowerAsync();
        client.Do("ACL SETUSER brief on >s3cret", CatchUp, "AUTH brief s3cret");

        admin.Do("ACL DELUSER brief");

        Assert.Throws<IOException>(() => client.Receive());
    }

    [Fact]
    public async Task An_ACL_change_overrides_the_configuration_until_RAFT_USER_FORGET()
    {
        using var client = await ConnectToFollowerAsync();
        client.Do("ACL DELUSER app", CatchUp);
        Assert.StartsWith("WRONGPASS", client.Text("AUTH app s3cret"));

        client.Do("RAFT.USER FORGET app", CatchUp, "AUTH app s3cret");
    }

    [Fact]
    public async Task An_ACL_change_that_would_lock_out_peers_is_rejected()
    {
        using var client = await ConnectToFollowerAsync();

        Assert.Contains("set raft.user and raft.password", client.Text("ACL SETUSER default off"));
    }

    [Fact]
    public async Task Passwords_do_not_appear_in_MONITOR_or_Raft_files()
    {
        using var monitor = await ConnectToFollowerAsync();
        using var client = await ConnectToFollowerAsync();
        monitor.Do("MONITOR");
        client.Do("ACL SETUSER hidden >s3cret");
        Assert.DoesNotContain("s3cret", monitor.Receive().AsString());

        client.Execute("RAFT.ONCE 9 1 0 ACL SETUSER hidden s3cret");
        client.Do("MULTI", $"SET long {new string('x', 1 << 20)}", "ACL SETUSER hidden >s3cret2", "EXEC");

        var files = new DirectoryInfo((await _group.LeaderAsync()).DataDirectory).GetFiles("*", SearchOption.AllDirectories);
        var stored = string.Concat(
            files.Where(file => file.Name.StartsWith("log-0", StringComparison.Ordinal) || file.Name == "users").Select(Read));
        Assert.Contains("RAFT.USER", stored, StringComparison.Ordinal);
        Assert.DoesNotContain("s3cret", stored, StringComparison.Ordinal);
    }

    [Fact]
    public async Task RedisLib_with_a_near_cache_needs_only_read_write_and_connection_permissions()
    {
        using var admin = Connect(await _group.LeaderAsync());
        admin.Do("ACL LOG RESET");
        await using var redis = RedisConnection.Create(new RedisOptions
        {
            Name = "group", Mode = RedisMode.Raft, Endpoints = [_group.Servers[2].Endpoint], User = "app", Password = "s3cret",
            NearCache = new(),
        });

        await redis.WriteAsync("app:r", "1"u8.ToArray());
        await Eventually.Is(async () => (await redis.ReadAsync("app:r")).IsLocal);
        admin.Do("SET app:r 2");

        Assert.Equal("2", (await redis.ReadAsync("app:r")).Text);

        // The client tries ROLE and INFO once, and then falls back to HELLO to get the role.
        Assert.DoesNotMatch("object, (?!role,|info,)", admin.Text("ACL LOG"));
        var error = await Assert.ThrowsAsync<RedisServerException>(async () => await redis.WriteAsync("other", "1"u8.ToArray()));
        Assert.Equal("NOPERM", error.Code);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Users_reach_a_new_node_by_snapshot_and_apply_immediately_after_a_restart()
    {
        string[] settings =
        [
            .. GroupWithUsers.Settings, "--user", "member", "on", ">s3cret", "~*", "&*", "+@all",
            "--raft.user", "member", "--raft.password", "s3cret",
        ];
        await using var group = await InProcess.FormGroupAsync(1, settings);
        var (first, second) = (group.Servers[0], await group.AddServerAsync(settings));
        using var admin = Connect(first).As("member");
        using var joining = Connect(second).As("member");
        admin.Do("ACL SETUSER early on >s3cret +@all ~*", "ACL SETUSER default -@all", "RAFT.SNAPSHOT");
        joining.Do($"RAFT.CLUSTER JOIN {first.Endpoint}", CatchUp, "AUTH early s3cret", "SET a 1", "AUTH member s3cret");
        joining.Do("ACL DELUSER early", "ACL SETUSER late on >s3cret +@all ~*", CatchUp);

        // Without a quorum, the restarted node can't apply its log.
        await first.KillAsync();
        await group.RestartAsync(second, "--requirepass", "s3cret");
        using var client = Connect(second);
        Assert.StartsWith("NOAUTH", client.Text("PING"));
        Assert.StartsWith("NOPERM", client.As("default").Text("PING"));
        Assert.Equal("[app, default, late, member]", client.As("late").Text("ACL USERS"));

        await group.RestartAsync(first);
        await Eventually.Is(() => client.Text(CatchUp) == "1", TimeSpan.FromMinutes(1));
        Assert.Equal("[app, default, late, member]", client.Text("ACL USERS"));
        Assert.Contains("-@all", client.Text("ACL GETUSER default"));
    }

    [Fact]
    public async Task Pipelined_changes_build_on_each_other_and_are_in_effect_for_the_next_request()
    {
        using var client = Connect(await _group.LeaderAsync());

        client.Do("ACL SETUSER piped on >s3cret", "ACL SETUSER piped ~piped:* +acl", "ACL SETUSER piped +set", "AUTH piped s3cret");
        client.Do("SET piped:a 1", "ACL SETUSER piped +get", "GET piped:a");

        var replies = client.ExecuteAll([CommandRunner.Words("ACL SETUSER piped -acl"), CommandRunner.Words("ACL SETUSER piped +acl")]);
        Assert.Equal("OK", replies[0].ToString());
        Assert.StartsWith("NOPERM", replies[1].ToString());
    }

    [Fact]
    public async Task A_transaction_sees_its_own_changes_but_cannot_use_them()
    {
        using var client = Connect(await _group.LeaderAsync());
        client.Do("MULTI", "ACL SETUSER queued on >s3cret +get", "ACL SETUSER queued ~a", "ACL DRYRUN queued GET a", "AUTH queued s3cret");

        Assert.StartsWith("[OK, OK, OK, WRONGPASS", client.Text("EXEC"));
        client.As("queued").Do("GET a");
    }

    [Fact]
    public async Task A_user_that_deletes_itself_gets_the_reply_before_it_is_disconnected()
    {
        using var client = Connect(await _group.LeaderAsync());
        client.Do("ACL SETUSER leaving on >s3cret +acl", "AUTH leaving s3cret");

        Assert.Equal("1", client.Text("ACL DELUSER leaving"));
        Assert.Throws<IOException>(() => client.Receive());
    }

    [Fact]
    public async Task A_user_that_is_deleted_and_created_again_in_one_entry_loses_its_connections()
    {
        using var admin = Connect(await _group.LeaderAsync());
        using var atLeader = Connect(await _group.LeaderAsync());
        using var atFollower = await ConnectToFollowerAsync();
        atFollower.Do("ACL SETUSER again on >s3cret", CatchUp, "AUTH again s3cret");
        atLeader.As("again");

        admin.Do("MULTI", "ACL DELUSER again", "ACL SETUSER again on >other +@all", "EXEC");

        Assert.Throws<IOException>(() => atLeader.Receive());
        Assert.Throws<IOException>(() => atFollower.Receive());
    }

    private static string Read(FileInfo file)
    {
        using var reader = new StreamReader(file.Open(FileMode.Open, FileAccess.Read, FileShare.ReadWrite), Encoding.Latin1);
        return reader.ReadToEnd();
    }

    private static TestConnection Connect(RaftNodeProcess server) => new(server.Endpoint.Port);

    private async Task<TestConnection> ConnectToFollowerAsync()
    {
        var leader = await _group.LeaderAsync();
        return Connect(_group.Servers.First(server => server != leader));
    }
}
