using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Configuration;
using RedisLib;
using RedisTopologies.Testing;
using TestServers;
using Kit = RedisTopologies.Testing.TestApplication;
using Other = StackExchange.Redis;

namespace Hosting.Tests.Encryption;

[Trait("Duration", "Long")]
public sealed class TlsRunTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Fact]
    public Task Both_clients_use_every_topology_over_tls_as_a_restricted_user() =>
        UseAsync(Enum.GetValues<RedisMode>(), topology => topology.WithRuntime(RedisRuntime.Process));

    [Fact]
    public Task Replication_on_RaftNode_has_tls_and_users_too() => UseAsync([RedisMode.MasterReplica], topology => topology.WithRaftNode());

    [ContainerFact]
    public Task Containers_have_tls_and_users_too() => UseAsync([RedisMode.Sentinel, RedisMode.Cluster], topology =>
        topology.WithDeveloperCertificate().WithRuntime(RedisRuntime.Container).WithImage(ContainerEngine.Image, ContainerEngine.Tag));

    [Fact]
    public async Task Kept_data_and_its_clear_ports_go_on_working_when_a_developer_certificate_comes_and_goes()
    {
        using var data = new TemporaryDirectory();
        RedisMode[] modes = [RedisMode.MasterReplica, RedisMode.Cluster, RedisMode.Raft];
        var clearPorts = new Dictionary<RedisMode, IReadOnlyList<RedisEndpoint>>();
        foreach (var hasCertificate in (bool[])[false, true, false])
        {
            await using var application = await Kit.StartAsync(builder => Array.ForEach(modes, mode =>
            {
                var added = TestTopologies.Add(builder, mode, $"{mode}").WithDataDirectory($"{data.Path}/{mode}");
                _ = hasCertificate ? added.WithDeveloperCertificate() : added.WithRuntime(RedisRuntime.Process);
            }));
            foreach (var options in modes.Select(mode => application.Topology($"{mode}").Options))
            {
                Assert.Equal(hasCertificate, options.Tls is not null);
                await using var redis = RedisConnection.Create(options);
                var key = clearPorts.TryAdd(options.Mode, options.Endpoints) ? "kept" : "other";
                await Eventually.Is(() => WritesAsync(redis, key), Patience);
                await using var clear = RedisConnection.Create(options with { Endpoints = clearPorts[options.Mode], Tls = null });
                await Eventually.Is(() => WritesAsync(clear, "other"), Patience);
                foreach (var node in clearPorts[options.Mode])
                {
                    string[] line = ["-c", "-p", $"{node.Port}", "-a", options.Password!, "get", "kept"];
                    await Eventually.Is(async () => (await Tool.RunAsync("redis-cli", line)).Trim() == "value", Patience);
                }
            }
        }
    }

    [Fact]
    public async Task An_app_with_tls_settings_for_other_servers_connects_when_tls_turns_on_automatically()
    {
        using var directory = new TemporaryDirectory();
        using var foreign = new Certificates();
        RedisMode[] modes = [RedisMode.MasterReplica, RedisMode.Cluster, RedisMode.Raft];
        await using var application = await Kit.StartAsync(builder =>
        {
            var app = builder.AddExecutable("app", "sh", directory.Path, "-c", "env -0 >partial && mv partial variables");
            Array.ForEach(modes, mode => app.WithReference(TestTopologies.Add(builder, mode, $"{mode}").WithDeveloperCertificate()));
        });
        var variables = Path.Combine(directory.Path, "variables");
        await Eventually.Is(() => File.Exists(variables), Patience);
        var environment = (await File.ReadAllTextAsync(variables)).TrimEnd('\0').Split('\0').Select(line => line.Split('=', 2))
            .ToLookup(pair => pair[0].Replace("__", ":", StringComparison.Ordinal), pair => pair[1], StringComparer.OrdinalIgnoreCase)
            .ToDictionary(values => values.Key, string? (values) => values.First());

        (string, string)[] settings = [("Tls", "false"), ("TlsHost", "redis.example"), ("TlsAuthorityFile", foreign.AuthorityFile)];
        foreach (var (setting, value) in settings)
        {
            using var configuration = new ConfigurationManager();
            configuration.AddInMemoryCollection(environment.Append(new($"Redis:{setting}", value)));
            foreach (var options in modes.Select(mode => RedisSettings.Read(configuration, $"{mode}")))
            {
                Assert.Equal(setting == "Tls", options.Tls is null);
                await using var redis = RedisConnection.Create(options);
                await Task.WhenAll(((string[])["a", "b", "c"]).Select(key => WritesAsync(redis, key)));
            }
        }
    }

    [Fact]
    public async Task The_emulator_has_the_rules_of_each_policy()
    {
        (AzureManagedRedisClusteringPolicy Policy, string? OfAnotherShard, string? OfTwoSlots)[] rules =
        [
            (AzureManagedRedisClusteringPolicy.OSSCluster, "MOVED", "CROSSSLOT"),
            (AzureManagedRedisClusteringPolicy.EnterpriseCluster, null, "CROSSSLOT"),
            (AzureManagedRedisClusteringPolicy.NoCluster, null, null),
        ];
        await using var application = await Kit.StartAsync(builder => Array.ForEach(
            rules, rule => builder.AddAzureManagedRedisEmulator($"{rule.Policy}", rule.Policy).WithRuntime(RedisRuntime.Process)));
        foreach (var (policy, ofAnotherShard, ofTwoSlots) in rules)
        {
            var emulator = application.Topology($"{policy}");
            Assert.Matches("^[^,]+,ssl=true,", emulator.ConnectionString);
            await AnswersAsync(emulator.Nodes[0], ofAnotherShard, "GET", "a");
            await AnswersAsync(emulator.Nodes[0], ofTwoSlots, "SUNION", "a", "b");
            await AnswersAsync(emulator.Nodes[0], "ERR", "SELECT", 1);
            await using var redis = RedisConnection.Create(emulator.Options);
            await Eventually.Is(() => WritesAsync(redis, "a"), Patience);
        }
    }

    [Fact]
    public async Task A_program_with_another_client_trusts_the_certificate_of_the_run()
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
            var added = TestTopologies.Add(builder, mode, $"{mode}").WithTls();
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
        await Eventually.Is(() => WritesAsync(redis, "shop:1"), Patience);
        await Eventually.Is(() => RunsAsync(cache.Resource.Failover.Name), Patience);
        await Eventually.Is(async () => (await redis.ReadAsync("shop:1")).Text == "value", Patience);
        await Eventually.Is(async () => (await redis.DescribeAsync()).Health == RedisLib.Administration.TopologyHealth.Healthy, Patience);
        await Eventually.Is(
            async () => await Record.ExceptionAsync(() => WritesAsync(redis, "all:1")) is RedisServerException { Code: "NOPERM" },
            Patience);

        var options = Other.ConfigurationOptions.Parse(text!);
        using var authority = X509CertificateLoader.LoadCertificate(Convert.FromBase64String(variables["CACHE_TLSAUTHORITY"]!));
        options.TrustIssuer(authority);
        await Eventually.Is(
            async () =>
            {
                await using var other = await Other.ConnectionMultiplexer.ConnectAsync(options);
                return await other.GetDatabase().StringSetAsync("shop:2", "value");
            },
            Patience);
        await Eventually.Is(() => RunsAsync("fill"), Patience);
        await Eventually.Is(
            async () => (await cache.Nodes[0].AskAsync("CONFIG", "GET", "port")).AsMap()["port"].AsString() == "0", Patience);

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

    private static Task AnswersAsync(TestNode node, string? error, string command, params RedisArgument[] arguments) => Eventually.Is(
        async () => await Record.ExceptionAsync(() => node.AskAsync(command, arguments)) is { } failure
            ? failure is RedisServerException refusal && refusal.Code == error
            : error is null,
        Patience,
        $"{node} replies to {command} with {error ?? "no error"}");
}
