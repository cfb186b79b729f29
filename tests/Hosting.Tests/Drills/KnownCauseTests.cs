using System.Text.Json;
using RedisTopologies;
using RedisTopologies.Hosting.Drills.Apps;
using RedisTopologies.Hosting.Drills.Causes;
using TestServers;

namespace Hosting.Tests.Drills;

public sealed class KnownCauseTests
{
    [Theory]
    [InlineData("redis-py", "Python")]
    [InlineData("redis-rb", "Ruby")]
    [InlineData("Lettuce", "Java")]
    [InlineData("go-redis", "Go")]
    [InlineData("ioredis", "Node.js")]
    [InlineData("node-redis", "Node.js")]
    public void Advice_is_general_or_names_the_language_of_the_app(string client, string language)
    {
        var specific = GetCauses(Using(client)).ExceptBy(GetCauses(AppProfile.Unknown).Select(one => one.Advice), one => one.Advice);

        Assert.NotEmpty(specific);
        Assert.All(specific, cause => Message.Names(cause.Advice, language));
        Assert.All(GetCauses(Using(client)), cause => Assert.DoesNotMatch(@"\.NET|BackgroundService|Lazy<|StackExchange", $"{cause}"));
    }

    [Fact]
    public void The_released_IDs_are_unchanged()
    {
        Assert.Equal(
            "stays-on-replica ignores-silence missing-script missing-group missing-index lost-subscription unhandled-error "
            + "exits-at-startup gives-up-at-startup gives-up-at-startup unknown/outage",
            string.Join(' ', GetCauses(Using("redis-py")).Select(cause => cause.Id)));
        Assert.Equal("stays-on-replica/ioredis/6.1.0", KnownCauses.StaysOnReplica(Using("ioredis")).Id);
        Assert.Equal("exits-at-startup/ioredis", KnownCauses.ExitsAtStartup(Using("ioredis")).Id);
        Assert.Equal("unhandled-error/node", KnownCauses.Exits(Using("ioredis")).Id);
        Assert.Equal("gives-up-at-startup/StackExchange.Redis", KnownCauses.GivesUpAtStartup(Using("StackExchange.Redis"), true).Id);
    }

    [Fact]
    public void Every_embedded_fix_is_printed_for_some_client()
    {
        var embedded = typeof(Fix).Assembly.GetManifestResourceNames().Where(name => name.StartsWith("Fixes/", StringComparison.Ordinal));
        var printed = new[] { "StackExchange.Redis", "ioredis", "node-redis" }.SelectMany(client => GetCauses(Using(client)));

        Assert.Equal(
            embedded.Select(name => Fix.ReadCode(Path.GetFileName(name))).Order(),
            printed.Select(cause => cause.Code).OfType<string>().Distinct().Order());
    }

    [Theory]
    [InlineData("StackExchange.Redis", "2.8.41", "3.4.5")]
    [InlineData("ioredis", "5.3.2", "5.4.2")]
    [InlineData("node-redis", "4.7.0", "5.0.0")]
    public void Only_an_old_client_needs_an_upgrade(string client, string old, string current)
    {
        Message.Names(KnownCauses.IgnoresSilence(Using(client, old)).Advice, "Upgrade", current);
        Assert.DoesNotMatch("Upgrade", KnownCauses.IgnoresSilence(Using(client, current)).Advice);
    }

    [Fact]
    public void A_profile_can_be_saved_as_JSON() =>
        Assert.Equivalent(Using("ioredis"), JsonSerializer.Deserialize<AppProfile>(JsonSerializer.Serialize(Using("ioredis"))));

    [Theory]
    [InlineData("/app/.venv/bin/python3.12", "Python")]
    [InlineData("NPM.cmd", "Node")]
    [InlineData("bundle", "Ruby")]
    [InlineData("./gradlew", "Java")]
    [InlineData("sh", "Unknown")]
    public void The_command_identifies_the_language(string command, string language) =>
        Assert.Equal(language, $"{AppProfiler.Describe(new ExecutableResource("app", command, "/missing\0"), []).Language}");

    [Fact]
    public void A_reported_client_takes_precedence_over_the_resource_type()
    {
        Assert.Equal(AppLanguage.DotNet, AppProfiler.Describe(new ProjectResource("app"), []).Language);
        Assert.Equal(AppLanguage.Go, AppProfiler.Describe(new ProjectResource("app"), [new("go-redis", null)]).Language);
    }

    [Theory]
    [InlineData("""{"version":"5.4.2"}""", "ioredis 5.4.2", "ioredis")]
    [InlineData("""{"version":"4.0.0-rc.1"}""", "node-redis 4.0.0", "redis")]
    [InlineData("""{"version":"5.4.2"}""", "", "ioredis", "redis")]
    [InlineData("""{"version":5}""", "", "ioredis")]
    [InlineData("[", "", "ioredis")]
    public void A_client_that_does_not_report_itself_is_found_in_node_modules(string manifest, string expected, params string[] packages)
    {
        using var workspace = new TemporaryDirectory();
        foreach (var package in packages)
        {
            var directory = Directory.CreateDirectory(Path.Combine(workspace.Path, "node_modules", package));
            File.WriteAllText(Path.Combine(directory.FullName, "package.json"), manifest);
        }

        var app = AppProfiler.Describe(new ExecutableResource("app", "npm", Path.Combine(workspace.Path, "src", "apps", "web")), []);

        Assert.Equal(expected, string.Concat(app.Clients));
    }

    private static AppProfile Using(string client, string version = "6.1.0") => AppProfiler.Describe(null, [new(client, version)]);

    private static DrillCause[] GetCauses(AppProfile app) =>
    [
        KnownCauses.StaysOnReplica(app), KnownCauses.IgnoresSilence(app), KnownCauses.MissingScript(app), KnownCauses.MissingGroup(app),
        KnownCauses.MissingIndex(app), KnownCauses.LostSubscription(app), KnownCauses.Exits(app), KnownCauses.ExitsAtStartup(app),
        KnownCauses.GivesUpAtStartup(app, true), KnownCauses.GivesUpAtStartup(app, false), KnownCauses.Unknown(app, "outage"),
    ];
}
