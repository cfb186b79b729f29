using System.Text.Json.Nodes;
using k8s.Models;
using YamlDotNet.Serialization;

namespace Hosting.Tests.Publishing.Kubernetes;

/// <summary>Tests how monitoring is published. The alerts and dashboard queries are tested in <c>tests/suites/kubernetes</c>.</summary>
public sealed class MonitoringTests
{
    private const string Endpoint = "http://collector.observability:4317";

    [Fact]
    public async Task Redis_is_not_monitored_unless_requested()
    {
        var published = await PublishedManifests.CreateAsync(builder => builder.AddRedisSentinel("cache"));

        Assert.Empty(GetMetricsPorts(published, "cache"));
        Assert.DoesNotContain(published.Files.Keys, file => file.Contains("monitoring", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Servers_and_sentinels_get_an_exporter_that_connects_only_to_its_own_pod()
    {
        var published = await PublishedManifests.CreateAsync(
            builder => builder.AddRedis("Cache").WithSentinel(cache => cache.WithTls().PublishWithMonitoring()),
            "Workloads:Cache:ExporterImage=team/exporter:1");

        foreach (var (group, port) in new[] { ("cache", 6379), ("cache-sentinel", 26_379) })
        {
            var exporter = published.GetNodePod(group).Containers.Single(container => container.Image == "team/exporter:1");
            var variables = exporter.Env.ToDictionary(variable => variable.Name);
            Assert.Equal($"rediss://127.0.0.1:{port}", variables["REDIS_ADDR"].Value);
            Assert.Equal("true", variables["REDIS_EXPORTER_DISABLE_SCRAPE_ENDPOINT"].Value);
            Assert.Equal("CACHE_PASSWORD", variables["REDIS_PASSWORD"].ValueFrom.SecretKeyRef.Key);
            Assert.Equal([9121], GetMetricsPorts(published, group));

            // The selector is immutable, so a new label in it would prevent an existing deployment from being upgraded.
            var spec = published.Get<V1StatefulSet>(group).Spec;
            Assert.Equal("cache", spec.Template.Metadata.Labels["redis-topology"]);
            Assert.Single(spec.Selector.MatchLabels);
        }

        Assert.Empty(published.All<V1Deployment>());
        Assert.DoesNotContain("monitoring", published.Files["kubernetes/kustomization.yaml"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("maxmemory", "1gb", 9180)]
    [InlineData("http-port", "9000", 9000)]
    [InlineData("http-port", "0", null)]
    public async Task A_Raft_group_is_scraped_directly_on_its_configured_port(string key, string value, int? port)
    {
        var published = await PublishedManifests.CreateAsync(builder => builder.AddRedisRaft("orders").WithRedisConfiguration(key, value));

        Assert.Equal(port, GetMetricsPorts(published, "orders").Cast<int?>().SingleOrDefault());
        Assert.Equal(
            $"http-port {port ?? 0}",
            published.Files["kubernetes/orders.sh"].Split('"').Single(text => text.StartsWith("http-port", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task RaftNode_exports_OTLP_itself_and_Redis_gets_one_collector()
    {
        var published = await PublishedManifests.CreateAsync(builder =>
        {
            builder.AddRedisRaft("orders").PublishWithMonitoring(Endpoint);
            builder.AddRedisSentinel("cache").PublishWithMonitoring(Endpoint);
        });

        Assert.Contains(
            published.GetNodePod("orders").Containers[0].Env,
            variable => variable is { Name: "OTEL_EXPORTER_OTLP_ENDPOINT", Value: Endpoint });
        Assert.Equal("cache-collector", Assert.Single(published.All<V1Deployment>()).Metadata.Name);
        var configuration = published.GetAppPod("cache-collector").Containers[0].Env[0].Value;
        Assert.Contains($"endpoint: {Endpoint}\n", configuration, StringComparison.Ordinal);
        Assert.Contains("label: redis-topology=cache\n", configuration, StringComparison.Ordinal);

        var yaml = new DeserializerBuilder().Build();
        var rule = yaml.Deserialize<Dictionary<string, object>>(published.Files["kubernetes/monitoring/operator.yaml"].Split("---\n")[1]);
        var serializer = new SerializerBuilder().Build();
        Assert.Equal(
            serializer.Serialize(yaml.Deserialize<object>(published.Files["kubernetes/monitoring/alerts.yaml"])),
            serializer.Serialize(rule["spec"]));
        Assert.NotEmpty(JsonNode.Parse(published.Files["kubernetes/monitoring/dashboard.json"])!["panels"]!.AsArray());
    }

    [Theory]
    [InlineData("collector:4317")]
    [InlineData("http://collector:4318/v1/metrics")]
    [InlineData("https://user:hunter2@collector")]
    public void An_invalid_OTLP_endpoint_is_rejected_without_being_repeated(string endpoint)
    {
        var cache = TestApplication.NewBuilder().AddRedisSentinel("cache");

        var exception = Assert.Throws<DistributedApplicationException>(() => cache.PublishWithMonitoring(endpoint));
        Assert.DoesNotContain(endpoint, exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Compose_reports_that_monitoring_is_ignored()
    {
        using var application = new PublishedApp();
        await application.PublishAsync("compose", builder => builder.AddRedisSentinel("cache").PublishWithMonitoring());

        Assert.Contains("PublishWithMonitoring is ignored", application.Log, StringComparison.Ordinal);
    }

    private static IEnumerable<int> GetMetricsPorts(PublishedManifests published, string group) =>
        published.GetNodePod(group).Containers.SelectMany(container => container.Ports ?? []).Where(port => port.Name == "metrics")
            .Select(port => port.ContainerPort);
}
