using System.Collections.Concurrent;
using NodeAgent.Host.Common;
using NodeAgent.Host.Kubernetes;
using NodeAgent.Host.Platform;
using TestServers;

namespace NodeAgent.Tests.Host;

public sealed class SidecarTests : IDisposable
{
    private const string Servers = "/apis/apps/v1/namespaces/shop/statefulsets/cache";
    private const string Service = "/api/v1/namespaces/shop/services/cache-primary";

    private readonly TemporaryDirectory _directory = new();
    private readonly ConcurrentQueue<string> _log = new();
    private readonly Dictionary<string, string> _environment = new() { ["NODE"] = "cache-1", ["SERVER_GROUP"] = "cache" };
    private readonly MockKubernetes _server;
    private readonly KubernetesApi _api;
    private readonly PodFiles _files;

    public SidecarTests()
    {
        _server = new(_directory.Path);
        _api = new(_server.Address, _directory.Path, _log.Enqueue) { RequestTimeout = Eventually.DefaultDeadline };
        _files = new(_directory.Path);
        _server.Objects[Servers] = """{"metadata":{"annotations":{"redis-topologies/replicas-per-shard":"1"}},"spec":{"replicas":6}}""";
    }

    public void Dispose()
    {
        _api.Dispose();
        _server.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task The_sidecar_selects_the_primary_and_outlasts_a_stopping_node()
    {
        _environment["PRIMARY_SERVICE"] = "cache-primary";
        _server.Objects[Service] = "{}";
        var terminating = new TaskCompletionSource();
        var sidecar = new Sidecar(_api, _files, _environment.GetValueOrDefault, _log.Enqueue);
        var exit = new EventLoop("Test sidecar").RunAsync(() => sidecar.RunAsync(terminating.Task));
        await Eventually.Is(() => SmallFile.TryRead(_files.Shape) == "6 0 1");

        _server.Objects[Servers] = """{"spec":{"replicas":3},"status":{"replicas":6}}""";
        terminating.SetResult();
        await Eventually.Is(() => File.Exists(_files.Terminating));
        Assert.Equal("3 0 0", SmallFile.TryRead(_files.Shape));

        Assert.True(SmallFile.TryWriteLine(_files.Primary, "cache-2"));
        await Eventually.Is(() => _log.Contains("cache-primary selects cache-2"));
        Assert.Equal([Service + """ {"spec":{"selector":{"statefulset.kubernetes.io/pod-name":"cache-2"}}}"""], _server.Patches);
        Assert.False(exit.IsCompleted);

        Assert.True(SmallFile.TryWriteLine(_files.Heartbeat, "0"));
        Assert.Equal(0, await exit.WaitAsync(Eventually.DefaultDeadline));
    }

    [Theory]
    [InlineData("""{"spec":{"replicas":0}}""", 1)]
    [InlineData("""{"metadata":{"deletionTimestamp":"2026-01-01T00:00:00Z"},"spec":{"replicas":2}}""", 1)]
    [InlineData(null, 3)]
    public async Task A_stopped_or_deleted_group_keeps_its_last_size(string? statefulSet, int polls)
    {
        var reader = new ShapeReader(_api, _files, _environment.GetValueOrDefault, _log.Enqueue);
        await reader.UpdateAsync();
        _ = _server.Objects.TryRemove(Servers, out _) && statefulSet is not null && _server.Objects.TryAdd(Servers, statefulSet);

        for (var poll = 0; poll < polls; poll++)
        {
            Assert.False(File.Exists(_files.Stopped));
            await reader.UpdateAsync();
        }

        Assert.True(File.Exists(_files.Stopped));
        Assert.Equal("6 0 1", SmallFile.TryRead(_files.Shape));
    }

    [Fact]
    public async Task A_server_that_the_account_does_not_trust_counts_as_unreachable()
    {
        Assert.NotNull((await _api.GetStatefulSetAsync("cache")).Group);

        await File.WriteAllTextAsync(Path.Combine(_directory.Path, "ca.crt"), TestCertificate.Create("127.0.0.1").Certificate);

        Assert.Equal((null, null), await _api.GetStatefulSetAsync("cache"));
        Assert.Contains("unreachable", Assert.Single(_log));
    }
}
