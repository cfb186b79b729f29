using k8s.Models;
using Microsoft.Extensions.Logging.Abstractions;
using RedisTopologies.Hosting.Publishing;
using RedisTopologies.Hosting.Publishing.Workloads;

namespace Hosting.Tests.Publishing.Kubernetes;

/// <summary>Tests how <c>WithWorkloadOptions</c> and the <c>Workloads</c> section are validated and published.</summary>
public sealed class WorkloadOptionsTests
{
    [Fact]
    public async Task Options_from_code_and_configuration_reach_the_nodes_of_an_upgraded_resource()
    {
        var published = await PublishedManifests.CreateAsync(
            builder => builder.AddRedis("cache").WithWorkloadOptions(options => options.CpuLimit = "0.05").WithSentinel()
                .WithWorkloadOptions(options =>
                {
                    options.MemoryLimit = "1Gi";
                    options.StorageSize = "20Gi";
                    options.Tolerations.Add("dedicated=redis:NoSchedule");
                    options.NodeSelector["disktype"] = "ssd";
                }),
            "Workloads:Defaults:StorageSize=1Gi",
            "Workloads:Defaults:StorageClass=fast",
            "Workloads:Defaults:Tolerations=spot",
            "Workloads:Defaults:ImagePullSecrets:0=registry",
            "Workloads:CACHE:memorylimit=1.5Gi",
            "Workloads:cahce:MemoryLimit=3Gi");

        Assert.Equal("cpu=50m memory=1536Mi | cpu=50m memory=1536Mi | 20Gi fast", Describe("cache"));
        Assert.Equal("cpu=50m memory=256Mi | cpu=50m memory=256Mi | 8Gi fast", Describe("cache-sentinel"));
        Assert.All([published.GetNodePod("cache"), published.GetNodePod("cache-sentinel")], pod =>
        {
            Assert.Equal(
                ["spot Exists  ", "dedicated Equal redis NoSchedule"],
                pod.Tolerations.Select(one => $"{one.Key} {one.OperatorProperty} {one.Value} {one.Effect}"));
            Assert.Equal("ssd", pod.NodeSelector["disktype"]);
            Assert.Equal("registry", Assert.Single(pod.ImagePullSecrets).Name);
        });
        Assert.Contains("Workloads:cahce (Kubernetes): The section is ignored.", published.Log, StringComparison.Ordinal);
        Assert.DoesNotContain("WorkloadAnnotation", published.Log, StringComparison.Ordinal);

        string Describe(string name)
        {
            var resources = published.GetNodePod(name).Containers[0].Resources;
            var claim = published.Get<V1StatefulSet>(name).Spec.VolumeClaimTemplates[0].Spec;
            var size = claim.Resources.Requests["storage"];
            return $"{Join(resources.Requests)} | {Join(resources.Limits)} | {size} {claim.StorageClassName}";
        }

        static string Join(IDictionary<string, ResourceQuantity> values) =>
            string.Join(' ', values.Select(one => $"{one.Key}={one.Value}"));
    }

    [Fact]
    public async Task Nodes_and_projects_are_restricted_but_containers_must_opt_in()
    {
        var published = await PublishedManifests.CreateAsync(builder =>
        {
            builder.AddRedisRaft("group");
            builder.AddProject("api", PublishedManifests.Project, launchProfileName: null).WithHttpEndpoint(targetPort: 80);
            builder.AddProject("legacy", PublishedManifests.Project, launchProfileName: null)
                .WithWorkloadOptions(options => options.Restricted = false);
            builder.AddContainer("database", "postgres");
            builder.AddContainer("proxy", "proxy").WithVolume("/tmp")
                .WithWorkloadOptions(options => (options.Restricted, options.RunAsUser) = (true, 101));
        });

        Assert.All([published.GetNodePod("group"), published.GetAppPod("api"), published.GetAppPod("proxy")], pod =>
        {
            Assert.True(pod is { AutomountServiceAccountToken: false, SecurityContext.RunAsNonRoot: true });
            Assert.Equal("RuntimeDefault", pod.SecurityContext.SeccompProfile.Type);
            Assert.All(pod.Containers, container => Assert.True(container.SecurityContext
                is { ReadOnlyRootFilesystem: true, AllowPrivilegeEscalation: false, Capabilities.Drop: ["ALL"] }));
            Assert.Single(pod.Containers[0].VolumeMounts, mount => mount.MountPath == "/tmp");
        });
        Assert.Equal(101, published.GetAppPod("proxy").SecurityContext.RunAsUser);
        Assert.Single(published.GetAppPod("api").SecurityContext.Sysctls);
        Assert.All([published.GetAppPod("legacy"), published.GetAppPod("database")], pod =>
            Assert.True(pod is { SecurityContext: null, AutomountServiceAccountToken: null, Containers: [{ SecurityContext: null }] }));
    }

    [Fact]
    public async Task A_minimum_of_machines_leaves_each_machine_its_share_of_the_pods()
    {
        var published = await PublishedManifests.CreateAsync(builder =>
        {
            builder.AddRedisRaft("any", nodes: 5).WithWorkloadOptions(options => options.RequireSpread = true);
            builder.AddRedisRaft("three").WithWorkloadOptions(options => options.MinMachines = 3);
            builder.AddRedisRaft("five", nodes: 5).WithWorkloadOptions(options => options.MinMachines = 3);
            builder.AddRedisRaft("loose");
        });

        Assert.Equal([(1, null), (1, 3), (2, 3), (null, null)], new[] { "any", "three", "five", "loose" }.Select(name =>
            published.GetNodePod(name).TopologySpreadConstraints.SingleOrDefault(rule => rule.WhenUnsatisfiable == "DoNotSchedule"))
            .Select(rule => (rule?.MaxSkew, rule?.MinDomains)));
    }

    [Fact]
    public async Task A_network_policy_is_opt_in_and_admits_peers_clients_and_named_namespaces()
    {
        var published = await PublishedManifests.CreateAsync(
            builder =>
            {
                var cache = builder.AddRedisCluster("cache");
                builder.AddContainer("client", "app").WithReference(cache);
                builder.AddContainer("script", "app").WithArgs(cache.Resource.ConnectionStringExpression);
                builder.AddContainer("other", "app").WithReference(builder.AddRedisServer("other-cache"));
            },
            "Workloads:cache:NetworkPolicy=true",
            "Workloads:cache:ClientNamespaces=shop, jobs");

        var rules = Assert.Single(published.All<V1NetworkPolicy>()).Spec.Ingress.Select(rule =>
            $"{string.Join(',', rule.Ports.Select(port => port.Port.Value))} from " + string.Join(',', rule.FromProperty.Select(peer =>
                peer.PodSelector?.MatchLabels?.Single().Value ?? $"namespace {peer.NamespaceSelector?.MatchLabels.Single().Value}")));
        Assert.Equal(["6379,16379,6380,6390 from cache", "6379 from client,script,true,namespace shop,namespace jobs"], rules);
    }

    [Theory]
    [InlineData("compose", "compose/docker-compose.yaml")]
    [InlineData("kubernetes", "kubernetes/cache.yaml")]
    [InlineData("manifest", "cache.bicep")]
    public async Task The_runtime_image_replaces_the_default_on_every_target(string target, string file)
    {
        using var application = new PublishedApp();

        var files = await application.PublishAsync(target, builder => builder.AddRedisReplication("cache").PublishAsContainer()
            .WithImage("registry.example/redis").WithWorkloadOptions(options => options.RuntimeImage = "registry.example/runtime:10.0"));

        Assert.Contains("registry.example/runtime:10.0", files[file], StringComparison.Ordinal);
        Assert.DoesNotContain("mcr.microsoft.com", files[file], StringComparison.Ordinal);
        Assert.DoesNotContain("RuntimeImage", application.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Compose_gets_the_CPU_and_memory_limits()
    {
        using var application = new PublishedApp();
        await application.PublishAsync("compose", builder =>
        {
            builder.AddRedisReplication("cache", replicas: 1).WithPassword(null)
                .WithWorkloadOptions(options => (options.CpuLimit, options.MemoryLimit) = ("500m", "4Gi"));
            builder.AddContainer("app", "app").WithWorkloadOptions(options => options.MemoryRequest = "64Mi");
        });

        var configuration = await TargetTools.ComposeConfigurationAsync(application.GetPath("compose"));
        Assert.Equal(2, configuration.Split("4294967296").Length - 1);
        Assert.Matches(@"cpus\W+0\.5", configuration);
        Assert.Matches(@"mem_reservation\W+67108864", configuration);
    }

    [Theory]
    [InlineData("MemoryLimit=512m", "Workloads:cache:MemoryLimit: '512m' is not a size.")]
    [InlineData("MemoryLimit=512", "'512' is not a size.")]
    [InlineData("StorageSize=999999999999999Ti", "is not a size.")]
    [InlineData("StorageSize=0Gi", "is not a size.")]
    [InlineData("CpuLimit=0.5m", "is not a number of CPU cores.")]
    [InlineData("CpuLimit=-1", "is not a number of CPU cores.")]
    [InlineData("MemoryRequest=2Gi", "cache: MemoryRequest: 2Gi exceeds the MemoryLimit of 1Gi.")]
    [InlineData("StorageClass=Fast", "is not a Kubernetes name.")]
    [InlineData("Tolerations=a=b:Never", "is not a toleration.")]
    [InlineData("Tolerations:0:Key=a", "each item of the list must be a string")]
    [InlineData("NodeSelector=a=b", "each label needs its own key")]
    [InlineData("NodeSelector:a b=c", "is not a label key.")]
    [InlineData("MinMachines=0", "must be at least 1.")]
    [InlineData("MinMachines=many", "is not a whole number.")]
    [InlineData("RunAsUser=0", "set Restricted to false.")]
    [InlineData("NetworkPolicy=yes", "is not a Boolean.")]
    [InlineData("Memory=1Gi", "Workloads:cache:Memory: unknown setting. Valid settings are CpuRequest")]
    public void An_invalid_setting_is_rejected(string setting, string expected)
    {
        var builder = TestApplication.NewBuilder();
        PublishedManifests.Apply(builder, $"Workloads:cache:{setting}");
        builder.AddContainer("cache", "cache").WithWorkloadOptions(options => options.MemoryLimit = "1Gi");

        var exception = Assert.Throws<DistributedApplicationException>(() =>
            WorkloadReader.ReadAll(builder.Resources, builder.Configuration, new(NullLogger.Instance, PublishingTargets.Kubernetes)));
        Assert.Contains(expected, exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_invalid_option_is_rejected_at_the_call_even_in_run_mode()
    {
        var cache = TestApplication.NewBuilder().AddRedisServer("cache");

        var exception = Assert.Throws<DistributedApplicationException>(() => cache.WithWorkloadOptions(one => one.MemoryLimit = "1gb"));
        Assert.Equal("cache: MemoryLimit: '1gb' is not a size. Use a value such as 512Mi or 2Gi.", exception.Message);
    }
}
