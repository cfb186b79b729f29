using k8s;
using k8s.Models;

namespace Hosting.Tests.Publishing.Kubernetes;

/// <summary>Tests the manifests that resizing and the primary Service need. <c>tests/suites/kubernetes</c> runs them.</summary>
public sealed class AgentTests
{
    [Fact]
    public async Task A_resize_changes_neither_the_script_nor_the_pods()
    {
        var small = await PublishedManifests.CreateAsync(builder => builder.AddRedisCluster("cache", masters: 3, replicasPerMaster: 1));
        var large = await PublishedManifests.CreateAsync(builder => builder.AddRedisCluster("cache", masters: 4, replicasPerMaster: 2));

        Assert.Equal(small.Files["kubernetes/cache.sh"], large.Files["kubernetes/cache.sh"]);
        Assert.Equal(KubernetesJson.Serialize(small.GetNodePod("cache")), KubernetesJson.Serialize(large.GetNodePod("cache")));
        Assert.Equal("2", large.Get<V1StatefulSet>("cache").Metadata.Annotations["redis-topologies/replicas-per-shard"]);
        Assert.DoesNotContain(large.All<V1Service>(), service => service.Metadata.Name == "cache-primary");
    }

    [Fact]
    public async Task Only_the_agent_has_a_token_and_its_role_names_every_object()
    {
        var published = await PublishedManifests.CreateAsync(builder => builder.AddRedisSentinel("cache"));

        Assert.Equal(
            ["get statefulsets cache cache-sentinel", "patch services cache-primary"],
            published.Get<V1Role>("cache-agent").Rules.Select(
                rule => string.Join(' ', rule.Verbs.Concat(rule.Resources).Concat(rule.ResourceNames))));
        Assert.All([published.GetNodePod("cache"), published.GetNodePod("cache-sentinel")], pod => Assert.Equal(
            "agent", pod.Containers.Single(container => container.VolumeMounts.Any(mount => mount.Name == "agent-account")).Name));

        // kustomize would add the hash suffix of a ConfigMap with the same name to the names in the role.
        Assert.DoesNotMatch("- name: cache(-sentinel)?\n", published.Files["kubernetes/kustomization.yaml"]);
    }

    [Theory]
    [InlineData("", 3600)]
    [InlineData("14400", 14_400)]
    public async Task The_token_outlasts_the_grace_period_without_being_renewed(string setting, long expected)
    {
        var pod = (await PublishedManifests.CreateAsync(
            builder => builder.AddRedisRaft("cache"), $"Workloads:cache:GracePeriodSeconds={setting}")).GetNodePod("cache");

        var token = pod.Volumes.Single(volume => volume.Name == "agent-account").Projected.Sources[0].ServiceAccountToken;
        Assert.Equal(expected, pod.TerminationGracePeriodSeconds);
        Assert.InRange(token.ExpirationSeconds!.Value, (expected * 5) + 1, 24 * 60 * 60);
    }

    [Fact]
    public async Task Resources_can_have_the_names_that_the_agent_and_the_primary_Service_use()
    {
        var published = await PublishedManifests.CreateAsync(builder =>
            builder.AddContainer("agent-primary", "app").WithEndpoint(targetPort: 80).WithReference(builder.AddRedisRaft("agent")));

        Assert.Distinct(published.All<V1Service>().Select(service => service.Metadata.Name), StringComparer.Ordinal);
        Assert.Null(published.Get<V1Service>("agent-primary-node").Spec.Selector);
        Assert.Contains(
            published.GetAppPod("agent-primary").Containers[0].Env,
            variable => variable is { Name: "AGENT_HOST", Value: "agent-primary-node" });
    }

    [Fact]
    public async Task Apps_get_the_primary_Service_only_on_Kubernetes()
    {
        static void Configure(IDistributedApplicationBuilder builder) => builder.AddContainer("app", "app")
            .WithReference(builder.AddRedisRaft("group")).WithReference(builder.AddRedisSentinel("cache").WithPassword(null));
        using var application = new PublishedApp();

        var compose = (await application.PublishAsync("compose", Configure))["compose/docker-compose.yaml"];
        var variables = (await PublishedManifests.CreateAsync(Configure)).Get<V1Deployment>("app").Spec.Template.Spec.Containers[0].Env
            .ToDictionary(variable => variable.Name, variable => variable.Value, StringComparer.Ordinal);

        Assert.Equal("group-primary", variables["GROUP_HOST"]);
        Assert.Equal("cache-sentinel-1", variables["CACHE_HOST"]);
        Assert.Equal("redis://cache-primary:6379", variables["CACHE_PRIMARYURI"]);
        Assert.Contains("GROUP_HOST: group-1\n", compose, StringComparison.Ordinal);
        Assert.DoesNotContain("primary", compose, StringComparison.OrdinalIgnoreCase);
    }
}
