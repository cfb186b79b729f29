using RedisLib.Administration;
using TestServers;

namespace Resilience.Bench.Harness;

/// <summary>The servers that a scenario needs. The apps reach all but the first three through the proxy.</summary>
internal enum Layout
{
    Direct,
    Sentinel,
    Cluster,
    Standalone,
    Replicated,
    Tls,
    RestrictedUser,
}

/// <summary>The Redis servers of one deployment. The first node starts as a primary.</summary>
internal sealed class Servers : IAsyncDisposable
{
    /// <summary>The failure detection time of Sentinel and Cluster.</summary>
    private const int DetectionMilliseconds = 5000;

    private const string RestrictedUser =
        "user app on >bench ~item:* ~hybrid:* ~count:* ~__MS* &* +@read +@write +@pubsub +@scripting +ping +echo -@dangerous";

    private const string DuplicatesScript = """
        local count = 0
        for _, key in ipairs(redis.call('KEYS', 'count:*')) do count = count + redis.call('GET', key) - 1 end
        return count
        """;

    private static readonly TimeSpan FormTimeout = TimeSpan.FromMinutes(2);

    private RedisProcess? _paused;
    private TcpProxy? _proxy;

    public List<RedisProcess> Nodes { get; } = [];

    public TcpProxy Proxy => _proxy ?? throw new InvalidOperationException("This layout has no proxy.");

    public Certificates Certificates { get; } = new();

    /// <summary>Starts the servers, and returns the apps' connection string.</summary>
    public async Task<string> StartAsync(Layout layout)
    {
        switch (layout)
        {
            case Layout.Sentinel:
                var group = await SentinelServers.StartAsync();
                await FormAsync(group);
                return $"{string.Join(',', group.Sentinels.Select(node => node.Endpoint))},serviceName={SentinelServers.ServiceName}";
            case Layout.Cluster:
                await FormAsync(await ClusterServers.StartAsync(configLines: $"cluster-node-timeout {DetectionMilliseconds}"));
                return string.Join(',', Nodes.Select(node => node.Endpoint));
            case Layout.Replicated:
                await FormAsync(await MasterReplicaServers.StartAsync(replicas: 1));
                break;
            default:
                Nodes.Add(await RedisProcess.StartAsync(
                    new RedisProcessOptions { Certificates = layout is Layout.Tls ? Certificates : null, ConfigLines = [RestrictedUser] }));
                break;
        }

        _proxy = new TcpProxy(Nodes[0].Endpoint);
        return $"127.0.0.1:{(layout is Layout.Direct ? _proxy.Target : _proxy.Endpoint).Port}" + layout switch
        {
            Layout.Tls => ",ssl=true,sslHost=127.0.0.1,checkCertificateRevocation=false",
            Layout.RestrictedUser => ",user=app,password=bench",
            _ => "",
        };
    }

    public Task<string> ExecuteAsync(int node, params string[] command) =>
        Tool.RunAsync("redis-cli", ["-e", "-h", Nodes[node].Endpoint.Host, "-p", $"{Nodes[node].Endpoint.Port}", .. command]);

    public void PausePrimary() => (_paused = Nodes[0]).Pause();

    /// <summary>Counts the increments that ran more than once, including those whose caller saw an error.</summary>
    public async Task<int> CountDuplicatesAsync()
    {
        var count = 0;
        for (var i = 0; i < Nodes.Count; i++)
        {
            if (Nodes[i] != _paused && (await ExecuteAsync(i, "ROLE")).StartsWith("master", StringComparison.Ordinal))
            {
                count += int.Parse(await ExecuteAsync(i, "EVAL", DuplicatesScript, "0"));
            }
        }

        return count;
    }

    public async ValueTask DisposeAsync()
    {
        if (_proxy is not null)
        {
            await _proxy.DisposeAsync();
        }

        await Task.WhenAll(Nodes.Select(node => node.DisposeAsync().AsTask()));
        Certificates.Dispose();
    }

    private async Task FormAsync(ServerGroup group)
    {
        Nodes.AddRange([.. group.DataNodes, .. group.Sentinels]);
        using var timeout = new CancellationTokenSource(FormTimeout);
        await using var administrator =
            TopologyAdministrator.Create(group.Specification with { DownAfter = TimeSpan.FromMilliseconds(DetectionMilliseconds) });
        await administrator.FormAsync(timeout.Token);
    }
}
