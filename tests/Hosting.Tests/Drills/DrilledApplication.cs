using Aspire.Hosting.Testing;
using RedisTopologies;
using RedisTopologies.Hosting.Dashboard.Commands;
using TestServers;
using KitApplication = RedisTopologies.Testing.TestApplication;

namespace Hosting.Tests.Drills;

/// <summary>Runs an <c>AddRedis</c> resource named <c>cache</c> and its apps, and drills them with short timeouts.</summary>
internal sealed class DrilledApplication(KitApplication kit) : IAsyncDisposable
{
    public TemporaryDirectory Reports { get; } = new();

    public string AnswerFile => Path.Combine(Reports.Path, "answer", "cache.drill.json");

    public KitApplication Kit => kit;

    public RedisTopologies.Testing.TestTopology Cache => kit.Topology("cache");

    public static async Task<DrilledApplication> StartAsync(Action<IResourceBuilder<RedisResource>> configure)
    {
        DrilledApplication? application = null;
        return application = new(await KitApplication.StartAsync(builder =>
        {
            var cache = builder.AddRedis("cache", password: builder.AddParameter("password", TestApplication.Password, secret: true));
            configure(cache.WithDrill(options =>
            {
                (options.Baseline, options.RecoveryTimeout) = (TimeSpan.FromSeconds(4), TimeSpan.FromSeconds(60));
                (options.ReportDirectory, options.AnswerFile) = (application!.Reports.Path, application.AnswerFile);
            }));
            TestApplication.ReserveTargetPorts(builder);
        }));
    }

    /// <summary>Writes the answer file with the specified JSON properties.</summary>
    public void SaveAnswer(string properties)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(AnswerFile)!);
        File.WriteAllText(AnswerFile, $$"""{ "version": 1, {{properties}} }""");
    }

    /// <summary>Runs the <c>drill</c> command with arguments in the form <c>name=value</c>.</summary>
    public Task<ExecuteCommandResult> ExecuteAsync(params string[] arguments) => kit.Application.ResourceCommands.ExecuteCommandAsync(
        Cache.Resource,
        DrillCommands.Run,
        new InteractionInputCollection([.. arguments.Select(argument => argument.Split('=', 2))
            .Select(parts => new InteractionInput { Name = parts[0], InputType = InputType.Text, Value = parts[1] })]));

    public Task<DrillReport> DrillAsync(IReadOnlyList<DrillScenario> scenarios, Action<DrillOptions>? configure = null) =>
        Cache.DrillAsync(options =>
        {
            options.Scenarios = scenarios;
            configure?.Invoke(options);
        });

    /// <summary>Waits until an app's orders reach the user's own server, as they should after a drill.</summary>
    public async Task AssertRestoredAsync(string app)
    {
        using var client = kit.Application.CreateHttpClient(app);
        var before = (await Cache.Nodes[0].AskAsync("DBSIZE")).AsInt64();
        await Eventually.Is(
            async () => await Record.ExceptionAsync(() => client.GetStringAsync("/orders")) is null, TimeSpan.FromMinutes(1));
        Assert.True((await Cache.Nodes[0].AskAsync("DBSIZE")).AsInt64() > before);
    }

    public async ValueTask DisposeAsync()
    {
        await kit.DisposeAsync();
        Reports.Dispose();
    }
}

/// <summary>Provides the steps that the drill tests share.</summary>
internal static class DrillTestExtensions
{
    public static IResourceBuilder<RedisResource> AsProcess(this IResourceBuilder<RedisResource> cache)
    {
        cache.WithFaultInjection().AsTopology().WithRuntime(RedisRuntime.Process);
        return cache;
    }

    /// <summary>Adds the app in <c>tests/apps/Orders</c>, with arguments that select its behavior.</summary>
    public static IResourceBuilder<ProjectResource> AddOrders(
        this IResourceBuilder<RedisResource> cache, string name, params string[] work) =>
        cache.ApplicationBuilder.AddProject<Projects.Orders>(name).WithHttpEndpoint().WithArgs(work).WithEnvironment("NAME", name)
            .WithReference(cache).WaitFor(cache);

    /// <summary>Asserts the results that aren't passes, each given as "resource scenario outcome" and the start of its cause.</summary>
    public static void AssertResults(this DrillReport report, params string[] expected)
    {
        var actual = report.Results.Where(result => result.Outcome != DrillOutcome.Passed)
            .Select(result => $"{result.Resource} {result.Scenario} {result.Outcome} {result.Cause?.Split('/')[0]}".TrimEnd());
        Assert.True(actual.Order().SequenceEqual(expected.Order()), $"{report}");
    }
}
