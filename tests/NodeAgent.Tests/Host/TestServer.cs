using System.Collections.Concurrent;
using System.Net;
using NodeAgent.Core;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;
using NodeAgent.Host.Common;
using NodeAgent.Host.Server;
using RedisLib;
using RedisLib.Resp;
using TestServers;

namespace NodeAgent.Tests.Host;

/// <summary>Runs a real redis-server through the host's code, in a temporary directory.</summary>
internal sealed class TestServer : IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly EventLoop _loop = new("Test server");
    private LocalServer? _server;

    public int Port { get; } = FreePorts.Next();

    public int TlsPort { get; } = FreePorts.Next();

    public Dictionary<string, string> Environment { get; } = new() { ["PEER_SECRET"] = "node secret" };

    public ConcurrentQueue<string> Log { get; } = new();

    public string ConfigurationPath => Path.Combine(_directory.Path, "placement", "node.conf");

    public string LogPath => GetPath("server.log");

    public Task<ServerExit> Exit { get; private set; } = Task.FromResult(new ServerExit(0, ""));

    public string GetPath(string file) => Path.Combine(_directory.Path, file);

    public void Start(string[]? userLines = null, bool usesTls = false, bool hasPeerTls = false, AgentUser[]? users = null)
    {
        var tls = Path.Combine(_directory.Path, "tls");
        string[] tlsLines =
        [
            $"tls-port {(usesTls ? Port : TlsPort)}", $"tls-cert-file {tls}/server.pem", $"tls-key-file {tls}/server.pem",
            $"tls-client-cert-file {tls}/peer.pem", $"tls-client-key-file {tls}/peer.pem", $"tls-ca-cert-file {tls}/authority.pem",
        ];
        var settings = new AgentSettings
        {
            Kind = NodeKind.Standalone,
            Topology = "cache",
            Command = ["redis-server", "--loglevel", "warning"],
            Port = Port,
            UsesTls = usesTls,
            PeerTlsPort = hasPeerTls ? TlsPort : 0,
            Configuration =
                [$"port {(usesTls ? 0 : Port)}", "bind @address@", $"dir {_directory.Path}", .. usesTls || hasPeerTls ? tlsLines : []],
            UserConfiguration = userLines ?? [],
            Users = users ?? [],
        };
        var secrets = new NodeSecrets(Environment.GetValueOrDefault);
        string[] command = [settings.Command[0], ConfigurationPath, .. settings.Command.Skip(1)];
        var server = _server = new(settings, secrets, Environment.GetValueOrDefault, ConfigurationPath, command, Log.Enqueue);
        var agent = $"user {Credentials.AgentUser} on >{secrets.DeriveText(Credentials.AgentUser)} ~* &* +@all";
        Exit = _loop.RunAsync(() => server.RunAsync(new("127.0.0.1", "cache-1", Port), [agent]));
    }

    public Task WaitAsync() => Eventually.Is(async () => await QueryAsync("PING") == "PONG");

    public Task<IReadOnlyList<RespValue>?> SendAsync(TimeSpan timeout, params RedisCommand[] commands) =>
        _loop.RunAsync(() => _server!.Client.SendAsync(commands, timeout));

    /// <summary>Sends a command on a pooled connection.</summary>
    public Task<IReadOnlyList<RespValue>?> SendAsync(int port, RedisCommand command, TimeSpan? timeout = null) =>
        _loop.RunAsync(() => _server!.Client.SendAsync(new("127.0.0.1", port), [command], timeout ?? Eventually.DefaultDeadline));

    public Task<bool> ProbeAsync() => _loop.RunAsync(() => _server!.Client.ProbeAsync(IPAddress.Loopback, Port));

    public async Task<string?> QueryAsync(string name, params RedisArgument[] arguments) =>
        (await SendAsync(Eventually.DefaultDeadline, RedisCommand.Create(name, arguments)))?[0].AsString();

    public async ValueTask DisposeAsync()
    {
        _ = await _loop.RunAsync(() =>
        {
            _server?.Stop(kill: true);
            return Exit;
        });
        _directory.Dispose();
    }
}
