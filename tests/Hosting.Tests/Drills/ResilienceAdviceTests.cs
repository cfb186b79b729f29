using RedisTopologies;
using RedisTopologies.Hosting.Drills.Apps;
using RedisTopologies.Hosting.Drills.Causes;
using RedisTopologies.Hosting.Drills.Timeline;
using TestServers;

namespace Hosting.Tests.Drills;

public sealed class ResilienceAdviceTests
{
    private const string Client = "StackExchange.Redis";
    private const string Add = "Add the RedisTopologies.Resilience package";

    private static readonly Signal Deletion = Behavior.Write with { Command = "UNLINK" };

    [Theory]
    [InlineData(Client, "OutputCache", "outage", true)]
    [InlineData(Client, "DistributedCache", "slow-redis", true)]
    [InlineData(Client, "None", "silent-connections", true, 20)]
    [InlineData(Client, "None", "silent-connections", false, 5)]
    [InlineData(Client, "DistributedCache, FusionCache", "outage", false)]
    [InlineData(Client, "None", "outage", false)]
    [InlineData(Client, "OutputCache", "no-fault", false)]
    [InlineData(Client, "OutputCache, Resilience", "outage", false)]
    [InlineData("ioredis", "None", "silent-connections", false, 20)]
    public void The_package_is_recommended_only_for_an_impact_that_it_reduces(
        string client, string features, string name, bool expected, int recovery = -1)
    {
        var scenario = DrillScenario.All.Append(DrillScenario.NoFault).First(one => one.Name == name);
        var drill = new SimulatedDrill(null, App(Enum.Parse<AppFeatures>(features), client))
            .Trial(scenario, time => new() { Latency = time < recovery ? 3 : 0.01 });
        Assert.Equal(expected, $"{drill.Report}".Contains(Add));
        Assert.Equal(features == "DistributedCache", $"{drill.Report}".Contains("CacheKeyPrefixes"));

        drill.Options.MaxLatency = TimeSpan.FromSeconds(1);
        var advice = Assert.Single(drill.Report.Causes).Advice;
        Assert.Equal((expected, features.Contains("Resilience")), (advice.Contains(Add), advice.Contains("already references")));
        Assert.Contains("short timeout", advice);
        Assert.Empty(drill.Report.Recommendations);
    }

    [Fact]
    public void The_package_is_not_recommended_without_an_impact_or_for_another_cause()
    {
        var drill = new SimulatedDrill(null, App(AppFeatures.OutputCache)) { Options = { MaxErrors = 0 } };

        drill.Trial(_ => new()).Trial(DrillScenario.EmptyRestart, _ => new() { Error = "NOGROUP", Status = "500" });

        Assert.DoesNotContain("Resilience", $"{drill.Report}");
    }

    [Fact]
    public void The_advice_for_a_front_end_names_the_app_that_has_the_cache()
    {
        var web = SimulatedDrill.App("web") with { UsesRedis = false, Dependencies = ["api"] };

        var report = new SimulatedDrill(null, App(AppFeatures.OutputCache), web).Trial(_ => new(), SlowDuringFault).Report;

        Message.Names(Assert.Single(report.Recommendations), "builder.AddRedisResilience()", "of api");
    }

    [Fact]
    public void The_package_is_recommended_for_a_health_check_that_fails_during_the_fault()
    {
        var app = App(AppFeatures.None) with { HealthChecks = [new(1, 0.01, RequestResult.Healthy), new(13, 0.01, "unhealthy")] };

        Assert.Contains("Degraded", Assert.Single(new SimulatedDrill(null, app).Trial(_ => new()).Report.Recommendations));
    }

    [Theory]
    [InlineData("Other", Add)]
    [InlineData(ResilienceFix.Package, "The app already references")]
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

    private sealed record Project(string ProjectPath) : IProjectMetadata;
}
