using Resilience.Bench.Harness;
using TestServers;

namespace Resilience.Bench;

/// <summary>A fault or a harmless disturbance, and the servers that it needs.</summary>
internal sealed record Scenario(Layout Layout, Func<Deployment, Task> Inject)
{
    public const int FaultSeconds = 15;

    private const int AddressMoveSeconds = 5;

    /// <summary>A bandwidth at which the 20 MB value takes two seconds in each direction.</summary>
    private const int ThrottledBytesPerSecond = 10_000_000;

    public static Dictionary<string, Scenario> Faults { get; } = new()
    {
        ["outage"] = OnProxy(proxy => proxy.Refuse(), FaultSeconds, proxy => proxy.Listen()),
        ["silence"] = OnProxy(proxy => proxy.Silence()),
        ["latency"] = OnProxy(proxy => proxy.Latency = TimeSpan.FromSeconds(2), FaultSeconds, proxy => proxy.Latency = TimeSpan.Zero),
        ["demotion"] = new(Layout.Replicated, apps => DemoteAsync(apps.Servers)) { RecoveryStart = AddressMoveSeconds },
        ["full-memory"] = new(Layout.Standalone, apps => LimitMemoryAsync(apps.Servers)) { RecoveryStart = FaultSeconds },
        ["sentinel"] = new(Layout.Sentinel, apps => Task.Run(apps.Servers.PausePrimary)),
        ["cluster"] = new(Layout.Cluster, apps => Task.Run(apps.Servers.PausePrimary)),
    };

    public static Scenario Healthy { get; } = new(Layout.Standalone, _ => Task.CompletedTask);

    public static Dictionary<string, Scenario> Disturbances { get; } = new()
    {
        ["blip"] = OnProxy(proxy => proxy.Refuse(), 1, proxy => proxy.Listen()),
        ["script"] = Healthy with { Request = "script" },
        ["large-value"] = OnProxy(proxy => proxy.BytesPerSecond = ThrottledBytesPerSecond) with { Request = "large" },
        ["pause"] = new(Layout.Standalone, PauseAppAsync),
        ["starvation"] = Healthy with { Request = "starve" },
        ["slow-handshake"] = ReconnectWithTls(proxy => proxy.HandshakeDelay = TimeSpan.FromSeconds(3)),
        ["slow-tls-link"] = ReconnectWithTls(proxy => proxy.Latency = TimeSpan.FromSeconds(2.4)) with { Seconds = 45 },
        ["restricted-user"] = Healthy with { Layout = Layout.RestrictedUser },
    };

    /// <summary>Gets the time that recovery is measured from, in seconds after the fault starts.</summary>
    public int RecoveryStart { get; init; }

    /// <summary>Gets the duration of the load during a disturbance.</summary>
    public int Seconds { get; init; } = 12;

    /// <summary>Gets the path of the request that causes a disturbance, if there is one.</summary>
    public string? Request { get; init; }

    private static Scenario OnProxy(Action<TcpProxy> begin, int seconds = 0, Action<TcpProxy>? end = null)
    {
        return new(Layout.Standalone, InjectAsync) { RecoveryStart = seconds };

        async Task InjectAsync(Deployment deployment)
        {
            begin(deployment.Servers.Proxy);
            await Task.Delay(TimeSpan.FromSeconds(seconds));
            end?.Invoke(deployment.Servers.Proxy);
        }
    }

    private static Scenario ReconnectWithTls(Action<TcpProxy> slowDown) =>
        OnProxy(slowDown, 0, proxy => proxy.ResetAll()) with { Layout = Layout.Tls };

    private static async Task DemoteAsync(Servers servers)
    {
        var (move, promoted) = (Task.Delay(TimeSpan.FromSeconds(AddressMoveSeconds)), servers.Nodes[1].Endpoint);

        // Demoting first loses no writes, so replication can't be the cause of a stale key.
        await servers.ExecuteAsync(0, "REPLICAOF", promoted.Host, $"{promoted.Port}");
        await servers.ExecuteAsync(1, "REPLICAOF", "NO", "ONE");
        await move;
        servers.Proxy.Target = promoted;
    }

    private static async Task LimitMemoryAsync(Servers servers)
    {
        await Task.WhenAll(Task.Delay(TimeSpan.FromSeconds(FaultSeconds)), servers.ExecuteAsync(0, "CONFIG", "SET", "maxmemory", "1"));
        await servers.ExecuteAsync(0, "CONFIG", "SET", "maxmemory", "0");
    }

    private static async Task PauseAppAsync(Deployment deployment)
    {
        // The latency ensures that commands are in flight when the process stops.
        deployment.Servers.Proxy.Latency = TimeSpan.FromSeconds(0.1);
        await Task.Delay(TimeSpan.FromSeconds(1));
        Signals.Send(deployment.Apps[0].Process.Id, Signals.Stop);
        await Task.Delay(TimeSpan.FromSeconds(4));
        Signals.Send(deployment.Apps[0].Process.Id, Signals.Continue);
        deployment.Servers.Proxy.Latency = TimeSpan.Zero;
    }
}
