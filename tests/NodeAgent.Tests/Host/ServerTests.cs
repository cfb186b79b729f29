using System.Net;
using System.Net.Sockets;
using System.Text;
using NodeAgent.Core.Nodes;
using NodeAgent.Host.Common;
using RedisLib;
using RedisLib.Administration;
using TestServers;

namespace NodeAgent.Tests.Host;

public sealed class ServerTests
{
    private const int KilledCode = 137;

    [Fact]
    public async Task Replies_stay_in_order_after_a_timeout_and_a_killed_connection_is_reopened()
    {
        await using var server = new TestServer();
        server.Start();
        await server.WaitAsync();

        var blocked = await server.SendAsync(
            TimeSpan.FromMilliseconds(50), RedisCommand.Create("BLPOP", "list", 0), RedisCommand.Create("SET", "key", "earlier"));
        var later = server.QueryAsync("GET", "key");
        Assert.Null(blocked);
        Assert.NotNull(await server.SendAsync(server.Port, RedisCommand.Create("RPUSH", "list", "item")));
        Assert.Equal("earlier", await later);

        Assert.Equal(1, (await server.SendAsync(server.Port, RedisCommand.Create("CLIENT", "KILL", "TYPE", "normal")))?[0].AsInt64());
        await server.WaitAsync();
        Assert.Equal(Credentials.AgentUser, await server.QueryAsync("ACL", "WHOAMI"));
    }

    [Fact]
    public async Task An_exit_has_the_code_and_the_last_output_and_later_commands_fail_at_once()
    {
        await using var invalid = new TestServer();
        await using var killed = new TestServer();
        invalid.Start(["no-such-setting 1"]);
        killed.Start();
        await killed.WaitAsync();
        var process = (await killed.QueryAsync("INFO", "server"))!.Split("process_id:")[1].Split('\r')[0];

        Assert.Equal(0, Libc.Kill(int.Parse(process), Libc.KillSignal));

        Assert.Equal(KilledCode, (await killed.Exit).Code);
        Assert.Null(await killed.SendAsync(TimeSpan.FromHours(1), RedisCommand.Create("PING")).WaitAsync(Eventually.DefaultDeadline));
        Assert.Equal(1, (await invalid.Exit).Code);
        Assert.Contains("no-such-setting", (await invalid.Exit).Output);
    }

    [Fact]
    public async Task A_probe_finds_a_server_that_needs_a_password_but_not_a_listener_that_never_replies()
    {
        await using var server = new TestServer();
        server.Start(["requirepass other"]);
        await Eventually.Is(server.ProbeAsync);
        await server.QueryAsync("SHUTDOWN", "NOSAVE");
        await server.Exit;

        using var proxy = new TcpListener(IPAddress.Loopback, server.Port);
        proxy.Start();

        Assert.False(await server.ProbeAsync());
    }

    [Theory]
    [InlineData("appendonly.aof", "appendonly yes", "logfile server.log")]
    [InlineData("dump.rdb", "appendonly no", "logfile ''")]
    [InlineData("nodes.conf", "cluster-enabled yes", "logfile ''")]
    public async Task A_damaged_file_is_recognized_wherever_the_server_logs(string file, params string[] settings)
    {
        await using var server = new TestServer();
        await File.WriteAllTextAsync(server.GetPath(file), "not what the server wrote\n");

        server.Start([.. settings, $"cluster-port {server.TlsPort}"]);

        var exit = await server.Exit.WaitAsync(Eventually.DefaultDeadline);
        Assert.True(Persistence.IsDamaged(exit), exit.Output);
    }

    [Fact]
    public async Task Damage_that_an_earlier_run_logged_is_ignored()
    {
        await using var server = new TestServer();
        await File.WriteAllTextAsync(server.LogPath, "Bad file format reading the append only file\n");

        server.Start([$"logfile {server.LogPath}", $"unixsocket {server.GetPath("missing/socket")}"]);

        var exit = await server.Exit.WaitAsync(Eventually.DefaultDeadline);
        Assert.Contains("Unix socket", exit.Output);
        Assert.False(Persistence.IsDamaged(exit));
    }

    [Fact]
    public async Task Renamed_and_disabled_commands_still_work_for_the_agent()
    {
        await using var server = new TestServer();
        server.Start(["rename-command acl \"\"", "RENAME-COMMAND ECHO 'say it'", "rename-command 'say it' say", "rename-command GET ''"]);
        await server.WaitAsync();

        Assert.Equal(Credentials.AgentUser, await server.QueryAsync("ACL", "WHOAMI"));
        Assert.Equal("text", await server.QueryAsync("ECHO", "text"));
        Assert.StartsWith("ERR unknown command", await server.QueryAsync("GET", "key"));
    }

    [Fact]
    public async Task A_user_has_its_password_although_the_file_does_not()
    {
        const string Password = "a \"b\" \\ $c @host@";
        await using var server = new TestServer();
        server.Environment["PASSWORD_OF_APP"] = Password + "\r\n";
        server.Start(users: [new("app", "~* +@all", "PASSWORD_OF_APP")]);
        await server.WaitAsync();

        Assert.Equal("OK", await server.QueryAsync("AUTH", "app", Password));
        Assert.DoesNotContain("$c", await File.ReadAllTextAsync(server.ConfigurationPath));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(server.ConfigurationPath));
    }

    [Fact]
    public async Task Only_nodes_with_the_same_secret_trust_each_other()
    {
        await using var primary = new TestServer();
        await using var peer = new TestServer();
        await using var stranger = new TestServer();
        string[] replica = ["tls-replication yes", $"replicaof 127.0.0.1 {primary.TlsPort}"];
        primary.Start(["repl-diskless-sync no"], hasPeerTls: true);
        await primary.WaitAsync();
        stranger.Environment["PEER_SECRET"] = "another secret";
        stranger.Start([.. replica, $"logfile {stranger.LogPath}"], hasPeerTls: true);
        peer.Start(replica, hasPeerTls: true);

        await Eventually.Is(async () => (await peer.QueryAsync("INFO", "replication"))!.Contains("master_link_status:up"));
        await Eventually.Is(() => File.ReadAllText(stranger.LogPath).Contains("Error condition on socket for SYNC"));
        Assert.Contains("connected_slaves:1", await primary.QueryAsync("INFO", "replication"));
    }

    [Theory]
    [InlineData("cache", true)]
    [InlineData("other", false)]
    public async Task The_agent_requires_a_certificate_for_the_name_of_the_topology(string host, bool isAccepted)
    {
        var certificate = TestCertificate.Create(host);
        await using var server = new TestServer();
        server.Environment["TLS_AUTHORITY"] = certificate.Certificate.ReplaceLineEndings("\r\n");
        server.Environment["TLS_CERTIFICATE"] = Convert.ToBase64String([0xFF, 0xFE, .. Encoding.Unicode.GetBytes(certificate.Certificate)]);
        server.Environment["TLS_KEY"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(certificate.Key)) + "\n";
        server.Start(["tls-auth-clients no"], usesTls: true);

        await Eventually.Is(async () => await server.QueryAsync("PING") is not null || !server.Log.IsEmpty);

        Assert.Equal(isAccepted ? "PONG" : null, await server.QueryAsync("PING"));
        Assert.Equal(!isAccepted, server.Log.Any(line => line.Contains("valid for the host name cache")));
    }

    [Fact]
    public async Task A_TLS_handshake_continues_after_its_request_has_timed_out_and_the_request_is_not_sent()
    {
        var certificate = TestCertificate.Create("cache");
        await using var server = new TestServer();
        server.Environment["TLS_AUTHORITY"] = server.Environment["TLS_CERTIFICATE"] = certificate.Certificate;
        server.Environment["TLS_KEY"] = certificate.Key;
        server.Start(["tls-auth-clients no"], usesTls: true);
        await server.WaitAsync();
        var before = await CountConnectionsAsync();

        Assert.Null(await server.SendAsync(server.Port, RedisCommand.Create("SET", "late", 1), TimeSpan.Zero));

        await Eventually.Is(async () => await CountConnectionsAsync() == before + 1);
        Assert.Equal(0, (await server.SendAsync(server.Port, RedisCommand.Create("EXISTS", "late")))![0].AsInt64());
        Assert.Equal(before + 1, await CountConnectionsAsync());

        async Task<long> CountConnectionsAsync() =>
            InfoReply.Parse((await server.QueryAsync("INFO", "stats"))!).GetNumber("total_connections_received");
    }
}
