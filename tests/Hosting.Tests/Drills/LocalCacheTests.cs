using RedisTopologies.Hosting.Drills.Apps;
using TestServers;

namespace Hosting.Tests.Drills;

public sealed class LocalCacheTests
{
    private const string Hooks = "DOTNET_STARTUP_HOOKS";

    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(2);

    /// <summary>The ways in which the Catalog app can call its cache.</summary>
    private static readonly string[] Calls = ["default", "lifetime", "flags", "named"];

    [Theory]
    [Trait("Duration", "Long")]
    [InlineData("hybrid")]
    [InlineData("fusion")]
    [Trait("Tier", "Nightly")]
    public async Task Reads_reach_Redis_until_the_switch_is_disposed_and_a_cache_without_Redis_keeps_its_entries(string library)
    {
        IResource[] apps = [];
        await using var application = await DrilledApplication.StartAsync(cache =>
            apps = [AddCatalog(cache.AsProcess(), "shared", library), AddCatalog(cache, "local", library, "memory")]);

        using (StartupHooks.Add(apps, disablesLocalCache: true))
        {
            await Task.WhenAll(apps.Select(app => RestartAsync(application, app)));
            Assert.Equal(Calls, await FindCallsThatNoticeAFlushAsync(application, "shared"));
            Assert.Empty(await FindCallsThatNoticeAFlushAsync(application, "local"));
        }

        await RestartAsync(application, apps[0]);
        Assert.Empty(await FindCallsThatNoticeAFlushAsync(application, "shared"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_hook_follows_the_hooks_of_the_app(bool isExpression)
    {
        var project = CreateProject("App.csproj");
        var context = new EnvironmentCallbackContext(new(DistributedApplicationOperation.Run));
        context.EnvironmentVariables[Hooks] = isExpression ? ReferenceExpression.Create($"Own") : "Own";
        using var disabled = StartupHooks.Add([project], disablesLocalCache: true);

        await project.Annotations.OfType<EnvironmentCallbackAnnotation>().Single().Callback(context);

        var hooks = await ((IValueProvider)context.EnvironmentVariables[Hooks]).GetValueAsync();
        Assert.Collection(hooks!.Split(Path.PathSeparator), own => Assert.Equal("Own", own), added => Assert.True(File.Exists(added)));
    }

    [Fact]
    public void Resources_other_than_projects_are_ignored()
    {
        IResource[] others = [new ContainerResource("container"), new ExecutableResource("script", "node", ".")];

        using var disabled = StartupHooks.Add(others, disablesLocalCache: true);

        Assert.DoesNotContain(others, other => other.HasAnnotationOfType<EnvironmentCallbackAnnotation>());
        Assert.All(others, other => Assert.Null(ProjectPackages.FindLocalCache(other)));
    }

    [Theory]
    [InlineData("App/obj/project.assets.json", """{ "Microsoft.Extensions.Caching.Hybrid/9.9.0": {} }""", "HybridCache")]
    [InlineData("artifacts/obj/App/project.assets.json", """{ "ZiggyCreatures.FusionCache/2.9.0": {} }""", "FusionCache")]
    [InlineData("App/App.csproj", """<PackageReference Include="Microsoft.Extensions.Caching.Hybrid" />""", "HybridCache")]
    [InlineData("App/obj/project.assets.json", """{ "centralPackageVersions": { "ZiggyCreatures.FusionCache": "2.9.0" } }""", null)]
    [InlineData("Other/obj/project.assets.json", """{ "ZiggyCreatures.FusionCache/2.9.0": {} }""", null)]
    public void The_library_is_found_in_the_dependencies_of_the_project(string file, string text, string? expected)
    {
        using var directory = new TemporaryDirectory();
        Directory.CreateDirectory(Path.Join(directory.Path, Path.GetDirectoryName(file)));
        File.WriteAllText(Path.Join(directory.Path, file), text);

        Assert.Equal(expected, ProjectPackages.FindLocalCache(CreateProject(Path.Join(directory.Path, "App", "App.csproj"))));
    }

    private static ProjectResource CreateProject(string path) => new("app") { Annotations = { new Metadata(path) } };

    private static ProjectResource AddCatalog(IResourceBuilder<RedisResource> cache, string name, params string[] arguments) =>
        cache.ApplicationBuilder.AddProject<Projects.Catalog>(name).WithArgs(arguments).WithReference(cache)
            .WithHttpEndpoint(FreePorts.Next(), isProxied: false).Resource;

    private static async Task RestartAsync(DrilledApplication application, IResource app)
    {
        Assert.True((await application.Kit.Application.ResourceCommands.ExecuteCommandAsync(app, KnownResourceCommands.RestartCommand))
            .Success);
        using var client = application.Kit.CreateHttpClient(app.Name);
        await Eventually.Is(async () => await Record.ExceptionAsync(() => client.GetStringAsync("/")) is null, StartTimeout);
    }

    private static async Task<IEnumerable<string>> FindCallsThatNoticeAFlushAsync(DrilledApplication application, string app)
    {
        using var client = application.Kit.CreateHttpClient(app);
        Task<string[]> ReadAsync() => Task.WhenAll(Calls.Select(call => client.GetStringAsync($"/products/1?call={call}")));

        // HybridCache writes to Redis in the background, so the second read can still be a miss.
        string[] cached = [];
        await Eventually.Is(async () => (cached = await ReadAsync()).AsEnumerable().SequenceEqual(await ReadAsync()), StartTimeout);
        await application.Cache.Nodes[0].AskAsync("FLUSHALL");
        var flushed = await ReadAsync();
        return Calls.Where((_, index) => cached[index] != flushed[index]);
    }

    private sealed record Metadata(string ProjectPath) : IProjectMetadata;
}
