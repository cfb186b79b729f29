using RedisTopologies;
using RedisTopologies.Hosting.Drills.Advice;
using RedisTopologies.Hosting.Drills.Apps;
using RedisTopologies.Hosting.Drills.Causes;
using RedisTopologies.Hosting.Drills.Reports;
using RedisTopologies.Hosting.Drills.Timeline;
using TestServers;

namespace Hosting.Tests.Drills;

public sealed class ResilienceAdviceTests
{
    private const string Client = "StackExchange.Redis";
    private const string Add = "Add the RedisTopologies.Resilience package";
    private const string Call = "builder.AddRedisResilience();";

    private static readonly RequestCommand OutputCache = new("GET /", "api", new(SignalKind.Read, "GET", Signal.OutputCache));
    private static readonly Signal Deletion = Behavior.Write with { Command = "UNLINK" };

    [Theory]
    [InlineData(Client, "None", "outage", Add)]
    [InlineData(Client, "ResiliencePackage", "outage", "can't tell whether it's active")]
    [InlineData(Client, "Resilience", "outage", null)]
    [InlineData(Client, "None", "no-fault", null)]
    [InlineData("ioredis", "None", "outage", null)]
    public void The_package_is_the_fix_for_output_caching_unless_it_is_active(string client, string features, string name, string? expected)
    {
        var scenario = DrillScenario.All.Append(DrillScenario.NoFault).First(one => one.Name == name);
        var app = App(Enum.Parse<AppFeatures>(features), client) with { Commands = [OutputCache] };
        var drill = new SimulatedDrill(null, app).Trial(scenario, SlowDuringFault);
        Assert.Equal(expected is not null, drill.Report.Recommendations.Any(one => one.EndsWith($"\n\n{Call}", StringComparison.Ordinal)));

        drill.Options.MaxLatency = TimeSpan.FromSeconds(1);
        var cause = Assert.Single(drill.Report.Causes);
        Assert.Contains(expected ?? "short timeout", cause.Advice);
        Assert.Equal(expected is null ? null : $"// In api:\n{Call}", cause.Code);
        Assert.DoesNotContain(drill.Report.Recommendations, one => one.Contains(Call));
    }

    [Theory]
    [InlineData("GET", "the output cache", "None", "output caching", Call)]
    [InlineData("HMGET", "v*:games", "FusionCache", "FusionCache", "DistributedCacheHardTimeout")]
    [InlineData("PUBLISH", "Chat.Hub:user:*", "SignalR", "SignalR", "without its backplane")]
    [InlineData("PUBLISH", "news:user:*", "None", "direct commands", "RunAsSentinel")]
    [InlineData("ZRANGE", "scores", "FusionCache", "direct commands", "Redis is the app's store")]
    [InlineData("HMGET", "*", "None", "the session", "ISession.IsAvailable")]
    public void Each_library_is_named_and_has_its_own_fix(string command, string pattern, string features, string library, string fix)
    {
        var app = App(Enum.Parse<AppFeatures>(features)) with
        {
            Commands = [new("GET /", "api", new(SignalKind.Read, command, pattern))],
            Keys = [new("*", "*", RedisLibrary.Session), new("v*:games", "v2:games", RedisLibrary.DistributedCache)],
        };

        var report = new SimulatedDrill(null, app).Trial(SlowDuringFault).Report;

        Assert.Equal($"api, GET /: up to 1.5 s, waiting for {library}.", report.Recommendations[0]);
        Assert.Contains(fix, string.Join(' ', report.Recommendations));
        Assert.StartsWith("Users waited up to 1.5 s, in 1 scenario.", report.Summary, StringComparison.Ordinal);
    }

    /// <summary>
    /// The first character of a key describes its use. <c>+</c> marks a key that the app writes after a miss, and <c>!</c> marks one that
    /// it also writes at other times. The app only reads the other keys.
    /// </summary>
    [Theory]
    [InlineData("product:", "+product:*")]
    [InlineData("v1:product-", "+v1:product-*")]
    [InlineData("products:all", "+products:all")]
    [InlineData("venue:", "+venue:Night *:SSE Arena", "venue:Final:The O*")]
    [InlineData("shop:product:", "+shop:product:*", "shop:gone:*")]
    [InlineData(null, "product:*")]
    [InlineData(null, "!product:*")]
    [InlineData(null, "+product:*", "product:*:owner")]
    [InlineData(null, "+refreshtoken:*")]
    [InlineData(null, "+user:*:profile")]
    [InlineData(null, "+*")]
    [InlineData(null, "+*:*", "gone:*")]
    [InlineData(null, "+shop:*:*", "shop:gone:*")]
    [InlineData(null, "+shop:*:product:*")]
    [InlineData(null, "+shop:users:*:profile")]
    [InlineData(null, "+OrderLock:*")]
    [InlineData("discount:", "+discount:*")]
    [InlineData("products:page:", "+products:page:*:size:*")]
    public void A_prefix_needs_a_fill_and_must_cover_nothing_else(string? expected, params string[] keys)
    {
        var fix = Assert.Single(new SimulatedDrill(null, AppWithKeys(keys)).Trial(SlowDuringFault).Report.Advice.Fixes);

        Assert.Equal(
            expected is null ? null : $"builder.AddRedisResilience(options => options.CacheKeyPrefixes.Add(\"{expected}\"));", fix.Code);
    }

    [Theory]
    [InlineData("GET /products/shirt", "product:")]
    [InlineData("GET /products/{name}", "product:")]
    [InlineData("GET /pages/{name}", "product:shirt")]
    [InlineData("GET /{product}", "product-", "product-shirt")]
    public void The_route_shows_where_the_prefix_ends(string request, string expected, string name = "product:shirt")
    {
        var key = new KeyUse(name, name, RedisLibrary.DistributedCache, IsFilled: true);
        var read = new Dependency(new(request, "api", new(SignalKind.Read, "HMGET", key.Pattern)), key.Library, key);

        var candidate = new CachePrefixes([key], [read]).Evaluate(key);

        Assert.Equal((expected, PrefixSupport.Supported), (candidate.Prefix, candidate.Support));
    }

    [Theory]
    [InlineData("+code-*", "code-", "the word 'code'")]
    [InlineData("+user:*:profile", "user:", "all other data of a user")]
    [InlineData("+shop:*:product:*", "shop:", "other keys that the drill didn't see")]
    [InlineData("product:*", "product:", "after a miss")]
    [InlineData("!product:*", null, "writes those keys without a miss")]
    [InlineData("+*", null, "have no prefix")]
    public void A_doubtful_prefix_is_printed_apart_from_the_fix_with_the_reason(string key, string? prefix, string reason)
    {
        var report = new SimulatedDrill(null, AppWithKeys(key)).Trial(SlowDuringFault).Report;

        var screen = new ReportScreen(report, width: 500).Write();

        Message.Names(screen, reason);
        Assert.Null(Assert.Single(report.Advice.Fixes).Code);
        Assert.Equal(prefix is not null, screen.Contains($"CacheKeyPrefixes.Add(\"{prefix}"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Sentinel_is_advised_only_if_the_topology_does_not_fail_over(bool failsOver)
    {
        var drill = new SimulatedDrill(null, AppWithKeys("!cart:*")).Trial(SlowDuringFault);

        var advice = ImpactAdviceBuilder.Create(drill.Judge.Timeline with { FailsOver = failsOver }, drill.Report.Results);

        Assert.Equal(!failsOver, Assert.Single(advice.Fixes).Text.Contains("RunAsSentinel"));
    }

    [Theory]
    [InlineData("2.13.17", true)]
    [InlineData("3.1.31", true)]
    [InlineData("3.2.0", false)]
    public void A_client_that_can_mix_up_replies_is_reported_even_in_a_pass(string version, bool expected)
    {
        var app = SimulatedDrill.App("api") with { Profile = AppProfiler.Describe(null, [new(Client, version)]) };

        var report = new SimulatedDrill(null, app).Trial(_ => new()).Report;

        report.AssertPassed();
        Assert.All([$"{report}", new ReportScreen(report, width: 100).Write()], text => Assert.Equal(
            expected, text.Contains("""<PackageReference Include="StackExchange.Redis" Version="3.4.5" />""")));
    }

    [Fact]
    public void A_GET_that_changes_something_is_no_evidence_of_a_cache()
    {
        var key = new KeyUse("done:*", "done:*", RedisLibrary.DistributedCache, IsFilled: true);
        var read = new RequestCommand("GET /checkout/confirm", "api", new(SignalKind.Read, "HMGET", key.Pattern), IsAction: true);

        Assert.Equal(PrefixSupport.None, new CachePrefixes([key], [new(read, key.Library, key)]).Evaluate(key).Support);

        var other = read with { Request = "GET /products", IsAction = false };
        var shared = new CachePrefixes([key], [new(other, key.Library, key), new(read, key.Library, key)]);
        Assert.Equal(PrefixSupport.Doubtful, shared.Evaluate(key).Support);
    }

    [Fact]
    public void A_request_that_fails_although_its_cache_fails_open_is_not_blamed_on_a_timeout()
    {
        var app = App(AppFeatures.Resilience) with { Commands = [OutputCache] };
        var drill = new SimulatedDrill(null, app) { Options = { MaxErrors = 0 } }
            .Trial(time => new() { Status = time < 0 ? "500" : "200" });

        Message.Names(Assert.Single(drill.Report.Causes).Advice, "the code that loads the data");
    }

    [Fact]
    public void FusionCache_gets_no_global_timeout_if_a_key_is_missed_but_never_filled()
    {
        var app = App(AppFeatures.FusionCache) with
        {
            Commands = [new("GET /", "api", new(SignalKind.Read, "HMGET", "v*:gone:*"))],
            Keys = [new("v*:gone:*", "v2:gone:*", RedisLibrary.DistributedCache) { IsMissed = true }],
        };

        var fix = Assert.Single(new SimulatedDrill(null, app).Trial(SlowDuringFault).Report.Advice.Fixes);

        Assert.Null(fix.Code);
        Message.Names(fix.Text, "DistributedCacheHardTimeout", "v2:gone:*");
    }

    [Fact]
    public void A_request_that_removes_a_tag_of_cached_entries_needs_deferred_invalidations()
    {
        const string tag = $"{KeyUse.TagMarker}Products";
        var app = App(AppFeatures.None) with
        {
            Keys = [new("item:*", "item:*", RedisLibrary.HybridCache, IsFilled: true), new(tag, tag, RedisLibrary.HybridCache)],
        };
        Dependency[] waits =
        [
            new(new("GET /", "api", new(SignalKind.Read, "HMGET", "item:*")), RedisLibrary.HybridCache, app.Keys[0]),
            new(new("POST /", "api", new(SignalKind.Write, "HMSET", tag)), RedisLibrary.HybridCache, app.Keys[1]),
        ];

        var fix = new AppFixBuilder(app, new(app.Keys, waits)).Build(waits)!;

        Message.Names(fix.Code!, "Add(\"item:\")", "Add(\"Products\")", "DeferInvalidations = true");
        Assert.Empty(fix.Limits);
    }

    [Fact]
    public void The_package_is_not_recommended_without_an_impact_or_for_another_cause()
    {
        var drill = new SimulatedDrill(null, App(AppFeatures.None) with { Commands = [OutputCache] }) { Options = { MaxErrors = 0 } };

        drill.Trial(_ => new()).Trial(DrillScenario.EmptyRestart, _ => new() { Error = "NOGROUP", Status = "500" });

        Assert.DoesNotContain("Resilience", $"{drill.Report}");
    }

    [Fact]
    public void The_advice_for_a_front_end_names_the_app_that_has_the_cache()
    {
        var web = SimulatedDrill.App("web") with { UsesRedis = false, Dependencies = ["api"], Commands = [OutputCache] };

        var report = new SimulatedDrill(null, App(AppFeatures.None), web).Trial(_ => new(), SlowDuringFault).Report;

        Assert.Equal([("api", Call)], report.Advice.Fixes.Select(fix => (fix.App, fix.Code)));
    }

    [Fact]
    public void The_package_is_recommended_for_a_health_check_that_fails_during_the_fault()
    {
        var app = App(AppFeatures.None) with { HealthChecks = [new(1, 0.01, RequestResult.Healthy), new(13, 0.01, "unhealthy")] };

        Assert.Contains("Degraded", Assert.Single(new SimulatedDrill(null, app).Trial(_ => new()).Report.Recommendations));
    }

    [Theory]
    [InlineData(20, true)]
    [InlineData(5, false)]
    public void The_package_is_recommended_for_a_slow_recovery_from_silence(int recovery, bool expected)
    {
        var drill = new SimulatedDrill(null, App(AppFeatures.None))
            .Trial(DrillScenario.SilentConnections, time => new() { Latency = time < recovery ? 3 : 0.01 });

        Assert.Equal(expected, $"{drill.Report}".Contains(Add));
    }

    [Theory]
    [InlineData("Other", Add)]
    [InlineData(ResilienceFix.Package, "The app references")]
    public void The_fix_for_a_connection_starts_with_the_package_and_keeps_the_alternative(string reference, string start)
    {
        using var directory = new TemporaryDirectory();
        var project = new Project(Path.Combine(directory.Path, "Api.csproj"));
        File.WriteAllText(project.ProjectPath, $"<PackageReference Include=\"{reference}\" />");

        var app = AppProfiler.Describe(new ProjectResource("api") { Annotations = { project } }, [new(Client, "3.4.35")]);

        Assert.All([KnownCauses.StaysOnReplica(app), KnownCauses.IgnoresSilence(app)], cause => Assert.StartsWith(start, cause.Advice));
        Assert.Contains("QuitOnReadOnly", KnownCauses.StaysOnReplica(app).Code);
    }

    [Fact]
    public void An_app_that_only_deletes_the_keys_that_it_used_to_write_has_not_recovered() => Assert.Equal(
        DrillOutcome.Failed,
        new SimulatedDrill(null, App(AppFeatures.Resilience)).Confirm(_ => new() { Writes = 0, Other = (Deletion, 4) }).Report.Outcome);

    [Fact]
    public void An_app_that_fails_open_and_only_sends_heartbeats_has_not_recovered()
    {
        var normal = new Behavior { Subscriptions = 0, Other = (new(SignalKind.Heartbeat, "PING", null), 1) };

        var drill = new SimulatedDrill(_ => normal, App(AppFeatures.Resilience)).Confirm(_ => normal with { Reads = 0, Writes = 0 });

        Assert.Equal(DrillOutcome.Failed, drill.Report.Outcome);
    }

    [Fact]
    public void A_bypass_and_a_replay_cause_neither_a_finding_nor_a_warning()
    {
        var report = new SimulatedDrill(null, App(AppFeatures.Resilience))
            .Trial(time => time > 2 ? new() : new() { Reads = 0, Writes = 0, Other = (Deletion, time == 1 ? 50 : 0) }).Report;

        report.AssertPassed();
        Assert.Empty(report.Warnings);
    }

    private static Behavior SlowDuringFault(double time) => new() { Latency = time < -1 ? 1.5 : 0.01 };

    private static AppTimeline App(AppFeatures features, string client = Client) =>
        SimulatedDrill.App("api") with { Profile = AppProfiler.Describe(null, [new(client, "3.4.35")]) with { Features = features } };

    private static AppTimeline AppWithKeys(params string[] keys) => App(AppFeatures.None) with
    {
        Keys = [.. keys.Select(key =>
            new KeyUse(key, key.TrimStart('+', '!'), RedisLibrary.DistributedCache, key[0] is '+' or '!', key[0] == '!'))],
        Commands = [.. keys.Select(key => new RequestCommand("GET /", "api", new(SignalKind.Read, "HMGET", key)))],
    };

    private sealed record Project(string ProjectPath) : IProjectMetadata;
}
