using RedisLib;
using RedisLib.Connections;
using TestServers;

namespace RaftNode.Tests.Server.Features.Tls;

public sealed class TlsGroupTests : IAsyncLifetime
{
    /// <summary>
    /// The name of an environment variable that specifies the directory of a released build. If it is set, the rolling TLS migration starts
    /// from that build.
    /// </summary>
    private const string ReleasedBuild = "RAFTNODE_RELEASED_BUILD";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private readonly Certificates _certificates = new();
    private readonly RaftGroupServers _group = new();
    private readonly int[] _ports = [FreePorts.Next(), FreePorts.Next(), FreePorts.Next()];
    private RedisTls _tls = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _group.DisposeAsync();
        _certificates.Dispose();
    }

    [Fact]
    public async Task A_group_with_both_TLS_engines_uses_a_developer_certificate_and_announces_matching_ports()
    {
        var (file, key) = _certificates.SelfSigned("developer");
        _tls = new() { AuthorityFile = file, Host = "localhost" };
        await FormPairAsync(["--tls-cert-file", file, "--tls-key-file", key, "--tls-ca-cert-file", file, "--tls-auth-clients", "no"]);

        foreach (var command in (string[])["SET k v", "ROLE", "INFO replication", "SENTINEL masters", "CLUSTER NODES", "CLUSTER SLOTS"])
        {
            await Eventually.Is(async () => await LeaderAsync() is var leader
                && (await ExecuteAsync(1 - leader, command)).Contains($"{_ports[leader]}")
                && (await ExecutePlaintextAsync(1 - leader, command)).Contains($"{_group.Servers[leader].Endpoint.Port}"));
        }

        using var subscriber = await TlsClient.ConnectAsync(_ports[0]);
        await subscriber.ExecuteAsync("SUBSCRIBE +switch-master");
        await SetAllAsync("raft.follower-proxy yes");
        for (var turn = 0; turn < 2; turn++)
        {
            await Eventually.Is(async () => await ExecuteAsync(1 - await LeaderAsync(), $"SET k {new string('v', 300_000)}") == "OK");
            await Eventually.Is(async () => await ExecutePlaintextAsync(await LeaderAsync(), "RAFT.TRANSFER_LEADER") == "OK");
        }

        for (var switches = 0; switches < 2;)
        {
            if ((await subscriber.ReadLineAsync())!.Split(' ') is ["mymaster", _, var former, _, var next])
            {
                Assert.Equivalent(_ports[..2], (int[])[int.Parse(former), int.Parse(next)]);
                switches++;
            }
        }
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_node_with_an_untrusted_certificate_a_wrong_name_or_plaintext_is_rejected_with_the_cause()
    {
        using var foreign = new Certificates();
        var misnamed = _certificates.Issue("misnamed", "elsewhere");
        await FormPairAsync([.. _certificates.Settings, "--tls-expected-peer-name", "127.0.0.1"]);
        (string[] Settings, string Cause)[] cases =
        [
            (["--tls-cert-file", foreign.ServerFile, "--tls-key-file", foreign.ServerKeyFile],
                "could not be verified against tls-ca-cert-file"),
            (["--tls-cert-file", misnamed.File, "--tls-key-file", misnamed.KeyFile], "does not match any name in tls-expected-peer-name"),
            (["--tls-port", "0", "--tls-cluster", "no"], "requires TLS. Set tls-cluster to yes"),
        ];

        foreach (var (settings, cause) in cases)
        {
            await _group.RestartAsync(_group.Servers[1], settings);

            await WaitForLogAsync(0, cause);
            Assert.DoesNotContain("state=connected", await ExecutePlaintextAsync(0, "RAFT.INFO"));
        }

        await WaitForLogAsync(1, "The peer uses TLS, but tls-port is not set on this node.");
        await _group.AddServerAsync([.. foreign.Settings, "--tls-port", $"{_ports[2]}", "--tls-cluster", "yes"]);
        Assert.Contains(cases[0].Cause, await ExecutePlaintextAsync(2, $"RAFT.CLUSTER JOIN 127.0.0.1:{_ports[0]}"));
    }

    [Fact]
    public async Task A_node_without_a_tls_port_starts_in_plaintext_and_warns()
    {
        await _group.AddServerAsync("--tls-cluster", "yes", "--tls-replication", "yes", "--logfile", "log");

        Assert.StartsWith("OK", await ExecutePlaintextAsync(0, "RAFT.CLUSTER INIT"));
        await WaitForLogAsync(0, "tls-port is not set, so this node uses plaintext");
        Assert.Contains("require tls-port", await ExecutePlaintextAsync(0, "CONFIG SET tls-cluster yes"));
    }

    /// <summary>Tests the two procedures in docs/reference/tls.md: migrating to TLS and rotating the CA.</summary>
    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_group_migrates_to_TLS_and_to_a_new_CA_without_a_failed_write()
    {
        using var next = new Certificates();
        var (both, own) = (next.AuthorityFile + ".both", next.Issue("client", "client"));
        await File.WriteAllLinesAsync(both, new[] { _certificates.AuthorityFile, next.AuthorityFile }.Select(File.ReadAllText));
        _tls = new() { AuthorityFile = both };
        var environment = new Dictionary<string, string>
        {
            [RaftNodeProcess.BuildVariable] = Environment.GetEnvironmentVariable(ReleasedBuild) ?? AppContext.BaseDirectory,
        };
        foreach (var _ in _ports)
        {
            await _group.AddServerAsync(environment, "--logfile", "log", "--busy-wait-microseconds", "0");
        }

        await _group.FormAsync();
        environment.Clear();
        await using var plaintext = new Writer("clear", [.. _group.Servers.Select(server => server.Endpoint)], tls: null);
        await ForEachNodeAsync(plaintext, node => RestartAsync(node, "no"));
        await ForEachNodeAsync(plaintext, async node => Assert.Equal("OK", await ExecuteAsync(node, "CONFIG SET tls-cluster yes")));
        await using var encrypted = new Writer("encrypted", [.. _ports.Select(port => new RedisEndpoint("127.0.0.1", port))], _tls);
        await plaintext.StopAsync();
        await ForEachNodeAsync(encrypted, async node => Assert.Equal("OK", await ExecuteAsync(node, "CONFIG SET port 0")));

        ReplaceCaFile(both);
        await SetAllAsync($"tls-ca-cert-file {_certificates.AuthorityFile}");
        var renewed = next.Issue("renewed", "127.0.0.1");
        File.Move(renewed.File, _certificates.ServerFile, overwrite: true);
        File.Move(renewed.KeyFile, _certificates.ServerKeyFile, overwrite: true);
        await ForEachNodeAsync(encrypted, node => WaitForLogAsync(node, "CN=renewed"));
        ReplaceCaFile(next.AuthorityFile);
        await SetAllAsync($"tls-ca-cert-file {_certificates.AuthorityFile}");

        // Restart a node, because only new connections prove that the nodes trust each other's new certificates.
        await RestartAsync(0, "yes");
        await ForEachNodeAsync(encrypted, async node => Assert.Equal("CN=renewed", await TlsClient.ProbeAsync(_ports[node], own)));
        await encrypted.StopAsync();
    }

    /// <summary>
    /// Replaces the CA file with an atomic rename. The servers read the file periodically, so overwriting it could conflict with their file
    /// lock.
    /// </summary>
    private void ReplaceCaFile(string source)
    {
        File.Copy(source, $"{_certificates.AuthorityFile}.new");
        File.Move($"{_certificates.AuthorityFile}.new", _certificates.AuthorityFile, overwrite: true);
    }

    /// <summary>Forms a two-node group in which the first node uses OpenSSL and the second uses the .NET TLS implementation.</summary>
    private async Task FormPairAsync(string[] settings)
    {
        for (var node = 0; node < 2; node++)
        {
            await _group.AddServerAsync(
                new Dictionary<string, string> { [Platform.PortableVariable] = $"{node}" },
                [.. settings, "--tls-port", $"{_ports[node]}", "--tls-cluster", "yes", "--logfile", "log"]);
        }

        Assert.StartsWith("OK", await ExecutePlaintextAsync(0, "RAFT.CLUSTER INIT"));
        Assert.StartsWith("OK", await ExecutePlaintextAsync(1, $"RAFT.CLUSTER JOIN 127.0.0.1:{_ports[0]}"));
    }

    private async Task RestartAsync(int node, string tlsCluster)
    {
        await _group.Servers[node].StopAsync();
        await _group.RestartAsync(
            _group.Servers[node],
            [.. _certificates.Settings, "--tls-port", $"{_ports[node]}", "--tls-auth-clients", "optional", "--tls-cluster", tlsCluster]);
    }

    /// <summary>
    /// Applies a change to one node at a time. After each change, waits until the node can publish through the leader and the writer makes
    /// progress.
    /// </summary>
    private async Task ForEachNodeAsync(Writer writer, Func<int, Task> change)
    {
        for (var node = 0; node < _ports.Length; node++)
        {
            await change(node);
            await Eventually.Is(async () => await ExecuteAsync(node, "PUBLISH channel message") == "0", WaitTimeout);
            await writer.WaitForProgressAsync();
        }
    }

    private async Task SetAllAsync(string setting)
    {
        for (var node = 0; node < _group.Servers.Count; node++)
        {
            Assert.Equal("OK", await ExecuteAsync(node, $"CONFIG SET {setting}"));
        }
    }

    private async Task<int> LeaderAsync() => _group.Servers.ToList().IndexOf(await _group.LeaderAsync());

    private Task WaitForLogAsync(int node, string text) =>
        Eventually.Is(() => File.ReadAllText(Path.Combine(_group.Servers[node].DataDirectory, "log")).Contains(text), WaitTimeout);

    private Task<string> ExecutePlaintextAsync(int node, string command) => ExecuteAsync(_group.Servers[node].Endpoint, tls: null, command);

    private Task<string> ExecuteAsync(int node, string command) =>
        ExecuteAsync(new RedisEndpoint("127.0.0.1", _ports[node]), _tls, command);

    private static async Task<string> ExecuteAsync(RedisEndpoint endpoint, RedisTls? tls, string command)
    {
        await using var connection = new NodeConnection(
            new NodeConnectionOptions { Endpoint = endpoint, Tls = tls, ConnectTimeout = WaitTimeout, CommandTimeout = WaitTimeout });
        await connection.WaitUntilConnectedAsync();
        var words = command.Split(' ');
        return (await connection.SendAsync(RedisCommand.Create(words[0], [.. words[1..].Select(word => (RedisArgument)word)]))).ToString();
    }

    /// <summary>Increments a key until stopped. A failed, lost, or duplicated write fails the test.</summary>
    private sealed class Writer : IAsyncDisposable
    {
        private readonly PeriodicTimer _timer = new(TimeSpan.FromMilliseconds(10));
        private readonly IRedisConnection _connection;
        private readonly Task _writing;
        private int _count;

        public Writer(string key, RedisEndpoint[] endpoints, RedisTls? tls)
        {
            _connection = RedisConnection.Create(
                new() { Mode = RedisMode.Raft, Endpoints = endpoints, Tls = tls, OperationTimeout = WaitTimeout });
            _writing = WriteAsync(RedisCommand.Create("INCR", key));
        }

        public Task WaitForProgressAsync()
        {
            var goal = _count + 5;
            return Eventually.Is(() => _count >= goal || _writing.IsCompleted, WaitTimeout);
        }

        public Task StopAsync()
        {
            _timer.Dispose();
            return _writing;
        }

        public ValueTask DisposeAsync()
        {
            _timer.Dispose();
            return _connection.DisposeAsync();
        }

        private async Task WriteAsync(RedisCommand increment)
        {
            while (await _timer.WaitForNextTickAsync())
            {
                Assert.Equal(++_count, (await _connection.ExecuteAsync(increment)).AsInt64());
            }
        }
    }
}
