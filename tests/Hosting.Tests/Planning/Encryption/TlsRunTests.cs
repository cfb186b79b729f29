using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Configuration;
using RedisLib;
using RedisTopologies.Hosting.Dashboard.Commands;
using RedisTopologies.Testing;
using TestServers;
using Kit = RedisTopologies.Testing.TestApplication;
using Other = StackExchange.Redis;

namespace Hosting.Tests.Planning.Encryption;

[Trait("Duration", "Long")]
public sealed class TlsRunTests
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData(RedisMode.MasterReplica)]
    [InlineData(RedisMode.Sentinel)]
    [NightlyData(RedisMode.Cluster)]
    [InlineData(RedisMode.Raft)]
    public Task Both_clients_use_every_topology_over_tls_as_a_restricted_user(RedisMode mode) =>
        UseAsync([mode], topology => topology.WithRuntime(RedisRuntime.Process));

    [Fact]
    [Trait("Tier", "Nightly")]
    public Task Replication_on_RaftNode_supports_TLS_and_ACL_users() =>
        UseAsync([RedisMode.MasterReplica], topology => topology.WithRaftNode());

    [ContainerFact]
    [Trait("Needs", "Containers")]
    [Trait("Tier", "Nightly")]
    public Task Containers_support_TLS_and_ACL_users() => UseAsync([RedisMode.Sentinel, RedisMode.Cluster], topology =>
        topology.WithDeveloperCertificate().WithRuntime(RedisRuntime.Container).WithTestImage());

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task Persistent_data_and_plaintext_ports_survive_adding_and_removing_a_developer_certificate()
    {
        using var data = new TemporaryDirectory();
        RedisMode[] modes = [RedisMode.MasterReplica, RedisMode.Cluster, RedisMode.Raft];
        var plaintextPorts = new Dictionary<RedisMode, IReadOnlyList<RedisEndpoint>>();
        foreach (var hasCertificate in (bool[])[false, true, false])
        {
            await using var application = await Kit.StartAsync(builder => Array.ForEach(modes, mode =>
            {
                var added = Add(builder, mode).WithDataDirectory($"{data.Path}/{mode}");
                _ = hasCertificate ? added.WithDeveloperCertificate() : added.WithRuntime(RedisRuntime.Process);
            }));
            foreach (var options in modes.Select(mode => application.Topology($"{mode}").Options))
            {
                Assert.Equal(hasCertificate, options.Tls is not null);
                await using var redis = RedisConnection.Create(options);
                var key = plaintextPorts.TryAdd(options.Mode, options.Endpoints) ? "kept" : "other";
                await Eventually.Is(() => WritesAsync(redis, key), WaitTimeout);
                await using var plaintext = RedisConnection.Create(options with { Endpoints = plaintextPorts[options.Mode], Tls = null });
                await Eventually.Is(() => WritesAsync(plaintext, "other"), WaitTimeout);
                foreach (var node in plaintextPorts[options.Mode])
                {
                    string[] line = ["-c", "-p", $"{node.Port}", "-a", options.Password!, "get", "kept"];
                    await Eventually.Is(async () => (await Tool.RunAsync("redis-cli", line)).Trim() == "value", WaitTimeout);
                }
            }
        }
    }

    [Theory]
    [InlineData(RedisMode.MasterReplica)]
    [InlineData(RedisMode.Cluster)]
    [InlineData(RedisMode.Raft)]
    [Trait("Tier", "Nightly")]
    public async Task An_app_with_tls_settings_for_other_servers_connects_when_tls_turns_on_automatically(RedisMode mode)
    {
        using var directory = new TemporaryDirectory();
        using var foreign = new Certificates();
        await using var application = await Kit.StartAsync(builder => builder
            .AddExecutable("app", "sh", directory.Path, "-c", "env -0 >partial && mv partial variables")
            .WithReference(Add(builder, mode).WithDeveloperCertificate()));
        var variables = Path.Combine(directory.Path, "variables");
        await Eventually.Is(() => File.Exists(variables), WaitTimeout);
        var environment = (await File.ReadAllTextAsync(variables)).TrimEnd('\0').Split('\0').Select(line => line.Split('=', 2))
            .ToLookup(pair => pair[0].Replace("__", ":", StringComparison.Ordinal), pair => pair[1], StringComparer.OrdinalIgnoreCase)
            .ToDictionary(values => values.Key, string? (values) => values.First());

        (string, string)[] settings = [("Tls", "false"), ("TlsHost", "redis.example"), ("TlsAuthorityFile", foreign.AuthorityFile)];
        foreach (var (setting, value) in settings)
        {
            using var configuration = new ConfigurationManager();
            configuration.AddInMemoryCollection(environment.Append(new($"Redis:{setting}", value)));
            var options = RedisSettings.Read(configuration, $"{mode}");
            Assert.Equal(setting == "Tls", options.Tls is null);
            await using var redis = RedisConnection.Create(options);
            await Task.WhenAll(((string[])["a", "b", "c"]).Select(key => WritesAsync(redis, key)));
        }
    }

    [Fact]
    public async Task The_emulator_enforces_the_rules_of_each_clustering_policy()
    {
        (AzureManagedRedisClusteringPolicy Policy, string? OfAnotherShard, string? OfTwoSlots)[] rules =
        [
            (AzureManagedRedisClusteringPolicy.OSSCluster, "MOVED", "CROSSSLOT"),
            (AzureManagedRedisClusteringPolicy.EnterpriseCluster, null, "CROSSSLOT"),
            (AzureManagedRedisClusteringPolicy.NoCluster, null, null),
        ];
        await using var application = await Kit.StartAsync(builder => Array.ForEach(
            rules, rule => builder.AddAzureManagedRedisEmulator($"{rule.Policy}", rule.Policy).WithRuntime(RedisRuntime.Process)));
        foreach (var (policy, otherShardError, crossSlotError) in rules)
        {
            var emulator = application.Topology($"{policy}");
            Assert.Matches("^[^,]+,ssl=true,", emulator.ConnectionString);
            await AssertReplyAsync(emulator.Nodes[0], otherShardError, "GET", "a");
            await AssertReplyAsync(emulator.Nodes[0], crossSlotError, "SUNION", "a", "b");
            await AssertReplyAsync(emulator.Nodes[0], "ERR", "SELECT", 1);
            await using var redis = RedisConnection.Create(emulator.Options);
            await Eventually.Is(() => WritesAsync(redis, "a"), WaitTimeout);
        }
    }

    [Fact]
    public async Task An_app_that_uses_redis_cli_trusts_the_generated_certificate()
    {
        await using var application = await TestApplication.StartAsync(builder =>
        {
            var cache = builder.AddRaftNodeServer("cache").WithTls().WithUser("shop", "~* +set");
            builder.AddExecutable("shop", "sh", ".", "-c", "redis-cli -u $CACHE_URI set key value")
                .WithReference(cache.AsUser("shop")).WaitFor(cache.AsUser("shop"));
            return cache;
        });
        await application.WaitForStateAsync("shop", KnownResourceStates.Finished);
        Assert.Equal("value", (await application.RunAsync("cache-1", "GET", "key")).AsString());
    }

    private static async Task UseAsync(RedisMode[] modes, Action<IResourceBuilder<RedisTopologyResource>> configure)
    {
        var users = new List<IResourceWithConnectionString>();
        await using var application = await Kit.StartAsync(builder => Array.ForEach(modes, mode =>
        {
            var added = Add(builder, mode).WithTls();
            configure(added);
            users.Add(added.WithUser("shop", "~shop:* +@read +@write -@dangerous (+get ~all:*)").AsUser("shop").Resource);
        }));
        await Task.WhenAll(users.Select(user => UseAsync(application, user)));
    }

    private static async Task UseAsync(Kit application, IResourceWithConnectionString user)
    {
        var cache = application.Topology(user.Name);
        var text = await user.GetConnectionStringAsync();
        using var variables = new ConfigurationManager { ["ConnectionStrings:cache"] = text };
        foreach (var (name, value) in user.GetConnectionProperties())
        {
            variables[$"CACHE_{name}"] = await value.GetValueAsync(CancellationToken.None);
        }

        await using var redis = RedisConnection.Create(RedisSettings.Read(variables, "cache"));
        await Eventually.Is(() => WritesAsync(redis, "shop:1"), WaitTimeout);
        await Eventually.Is(() => RunsAsync(ICustomCommands.For(cache.Resource).Failover.Name), WaitTimeout);
        await Eventually.Is(async () => (await redis.ReadAsync("shop:1")).Text == "value", WaitTimeout);
        await Eventually.Is(
            async () => (await redis.DescribeAsync()).Health == RedisLib.Administration.TopologyHealth.Healthy, WaitTimeout);
        await Eventually.Is(
            async () => await Record.ExceptionAsync(() => WritesAsync(redis, "all:1")) is RedisServerException { Code: "NOPERM" },
            WaitTimeout);

        var options = Other.ConfigurationOptions.Parse(text!);
        using var authority = X509CertificateLoader.LoadCertificate(Convert.FromBase64String(variables["CACHE_TLSAUTHORITY"]!));
        options.TrustIssuer(authority);
        await Eventually.Is(
            async () =>
            {
                await using var other = await Other.ConnectionMultiplexer.ConnectAsync(options);
                return await other.GetDatabase().StringSetAsync("shop:2", "value");
            },
            WaitTimeout);
        await Eventually.Is(() => RunsAsync("fill"), WaitTimeout);
        await Eventually.Is(
            async () => (await cache.Nodes[0].AskAsync("CONFIG", "GET", "port")).AsMap()["port"].AsString() == "0", WaitTimeout);

        async Task<bool> RunsAsync(string command)
        {
            await application.ExecuteAsync(cache.Resource, command);
            return true;
        }
    }

    private static async Task<bool> WritesAsync(IRedisConnection redis, string key)
    {
        await redis.WriteAsync(key, "value"u8.ToArray());
        return true;
    }

    private static Task AssertReplyAsync(TestNode node, string? error, string command, params RedisArgument[] arguments) => Eventually.Is(
        async () => await Record.ExceptionAsync(() => node.AskAsync(command, arguments)) is { } failure
            ? failure is RedisServerException serverError && serverError.Code == error
            : error is null,
        WaitTimeout,
        $"{node} replies to {command} with {error ?? "no error"}");

    private static IResourceBuilder<RedisTopologyResource> Add(IDistributedApplicationBuilder builder, RedisMode mode) =>
        TestTopologies.Add(builder, mode, $"{mode}").WithTimeForHandshakes();
}
