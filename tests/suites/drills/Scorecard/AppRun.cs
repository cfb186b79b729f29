using RedisTopologies.Testing;

namespace Scorecard;

/// <summary>Drills one app against its own Redis resource, first at default settings and then with each fix.</summary>
internal sealed class AppRun
{
    /// <summary>The time that an app has to start or stop. The orchestrator kills a process that doesn't stop within ten seconds.</summary>
    private static readonly TimeSpan StateTimeout = TimeSpan.FromMinutes(2);

    private readonly string _suite;
    private readonly string _output;
    private readonly string? _resultsPath;
    private readonly DrillScenario[] _scenarios;
    private readonly Fix[] _fixes;
    private Fix? _applied;

    public AppRun(App app, int instance, Options options, string repository)
    {
        (App, Name) = (app, options.Repeat is null ? app.Name : $"{app.Name}-run{instance}");
        _suite = Path.Combine(repository, "tests", "suites", "drills");
        _output = Directory.CreateDirectory(Path.Combine(repository, "artifacts", "drills")).FullName;
        _resultsPath = options.Repeat is null ? Path.Combine(_output, $"{Name}.json") : null;
        Results = _resultsPath is null ? new() : Results.Load(_resultsPath);
        Fixes = [.. app.Fixes.Where(fix => options.Repeat is null && options.Scenarios.Contains(fix.Scenario))];
        _scenarios = [.. options.Scenarios.Where(scenario => !options.Resumes || !Results.Defaults.ContainsKey(scenario.Name))];
        _fixes = [.. Fixes.Where(fix => !options.Resumes || !Results.HasPassed(fix))];
    }

    public App App { get; }

    public string Name { get; }

    public Results Results { get; }

    /// <summary>Gets the fixes for the selected scenarios.</summary>
    public IReadOnlyList<Fix> Fixes { get; }

    public bool HasWork => _scenarios.Length + _fixes.Length > 0;

    private string RedisName => $"{Name}-cache";

    public void AddTo(IDistributedApplicationBuilder builder)
    {
        var cache = builder.AddRedis(RedisName).WithFaultInjection();

        // Aspire evaluates the arguments again at each start, so a restart applies the current fix.
        var app = builder.AddExecutable(Name, App.IsNode ? "node" : "dotnet", _suite)
            .WithArgs(context => GetArguments().ForEach(context.Args.Add))
            .WithHttpEndpoint(env: "PORT")
            .WithReference(cache, connectionName: "cache")
            .WithExplicitStart();
        if (App.HasHealthCheck)
        {
            app.WithHttpHealthCheck("/health");
        }
    }

    public async Task RunAsync(TestApplication application, CancellationToken cancellationToken)
    {
        // Remove the earlier results first, so that an interrupted run can't leave them in place.
        Array.ForEach(_scenarios, scenario => Results.Defaults.Remove(scenario.Name));
        Array.ForEach(_fixes, fix => Results.Fixed.Remove(fix.Key));
        Save();
        await ExecuteAsync(application, KnownResourceCommands.StartCommand, [KnownResourceStates.Running]);
        foreach (var result in _scenarios.Length == 0 ? [] : await DrillAsync(application, _scenarios, cancellationToken))
        {
            Results.Defaults[result.Scenario] = result;
        }

        Save();
        foreach (var fix in _fixes)
        {
            _applied = fix;
            Results.Fixed[fix.Key] = (await DrillAsync(application, [fix.Scenario], cancellationToken))[0];
            Save();
        }

        await ExecuteAsync(application, KnownResourceCommands.StopCommand, KnownResourceStates.TerminalStates);
    }

    private void Save()
    {
        if (_resultsPath is not null)
        {
            Results.Save(_resultsPath);
        }
    }

    private List<string> GetArguments() =>
    [
        App.IsNode ? "node/apps.mjs"
            : (_applied?.Upgrade ?? App.OlderVersion) is { } version ? $"Apps/Older/bin/{version}/DrillApps.dll"
            : "Apps/Current/bin/Release/net11.0/DrillApps.dll",
        $"--app={App.Sample}",
        $"--fix={_applied?.Name ?? App.Setup ?? "none"}",
    ];

    private async Task ExecuteAsync(TestApplication application, string command, IEnumerable<string> states)
    {
        using var timeout = new CancellationTokenSource(StateTimeout);
        await application.Application.ResourceCommands.ExecuteCommandAsync(Name, command, timeout.Token);
        await application.Application.ResourceNotifications.WaitForResourceAsync(Name, states, timeout.Token);
    }

    private async Task<IReadOnlyList<DrillResult>> DrillAsync(
        TestApplication application, DrillScenario[] scenarios, CancellationToken cancellationToken)
    {
        // The libraries are rated with their in-memory caches, as apps use them in production.
        var answer = Path.Combine(_output, $"{Name}.drill.json");
        await File.WriteAllTextAsync(answer, """{ "version": 1, "cacheMisses": false }""", cancellationToken);
        var report = await application.Topology(RedisName).DrillAsync(
            options =>
            {
                options.Scenarios = scenarios;
                (options.IsConfirmed, options.AnswerFile) = (true, answer);
                options.ReportDirectory = Path.Combine(_output, "reports");
                Array.ForEach(App.Paths, path => options.AddRequest(Name, path));
            },
            cancellationToken);
        var results = report.Results.Select(one => $"  {one.Scenario}: {ScorecardPage.Describe(App, one)} {one.Cause}".TrimEnd());
        var heading = $"{Name} ({_applied?.Name ?? App.Setup ?? "default settings"}), {report.Seconds} s: {report.Path}";
        Console.WriteLine(string.Join('\n', results.Prepend(heading)));

        // The results of a drill that ended early say nothing about the app.
        return report.Results.Any(result => result.Evidence is ["The drill ended early.", ..])
            ? throw new DistributedApplicationException(report.Summary)
            : report.Results;
    }
}
