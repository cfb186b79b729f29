// Drills the apps in the catalog, and checks or records the scorecard. The first argument is the repository. See the run script.
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RedisTopologies.Testing;
using Scorecard;

// The delay between starting one drill and the next, so that their apps don't all restart at once.
var stagger = TimeSpan.FromSeconds(6);

switch (args)
{
    case [_, "--list"]:
        Console.WriteLine(string.Join('\n', Catalog.Apps.Select(app => $"{app.Name,-36}{app.Title}")));
        return 0;
    case [_, "--older-versions"]:
        var upgrades = Catalog.Apps.SelectMany(app => app.Fixes.Select(fix => fix.Upgrade).Prepend(app.OlderVersion));
        Console.WriteLine(string.Join('\n', upgrades.OfType<string>().Distinct()));
        return 0;
}

Options options;
try
{
    options = new(args.Skip(1));
}
catch (FormatException failure)
{
    await Console.Error.WriteLineAsync(failure.Message);
    return 2;
}

var page = new ScorecardPage(Path.Combine(args[0], "docs", "reference", "scorecard.md"));
AppRun[] runs =
    [.. Enumerable.Range(1, options.Repeat ?? 1).SelectMany(_ => options.Apps, (i, app) => new AppRun(app, i, options, args[0]))];

// Use several applications in turn. With all of the apps in one, the orchestrator can stall on a busy machine.
foreach (var pending in runs.Where(run => run.HasWork).Chunk(options.Parallel * 3 / 2))
{
    try
    {
        await DrillAsync(pending);
    }
    catch (OperationCanceledException)
    {
        return 130;
    }
}

var failed = runs.Count(run => !Check(run));
if (options.Records && failed == 0)
{
    page.Record(runs.ToDictionary(run => run.App, run => run.Results));
}

Console.WriteLine($"{runs.Length - failed} passed, {failed} failed");
return failed == 0 ? 0 : 1;

async Task DrillAsync(AppRun[] selected)
{
    await using var application = await TestApplication.StartAsync(builder => Array.ForEach(selected, run => run.AddTo(builder)));

    // The host handles Ctrl+C and SIGTERM, so the process doesn't end until the drills have been canceled.
    var stopping = application.Application.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
    using var slots = new SemaphoreSlim(options.Parallel);
    using var starts = new PeriodicTimer(stagger);
    List<Task> started = [];
    foreach (var run in selected)
    {
        await Task.WhenAll(slots.WaitAsync(stopping), starts.WaitForNextTickAsync(stopping).AsTask())
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (stopping.IsCancellationRequested)
        {
            break;
        }

        started.Add(RunAsync(run));
    }

    await Task.WhenAll(started);
    stopping.ThrowIfCancellationRequested();

    async Task RunAsync(AppRun run)
    {
        try
        {
            await run.RunAsync(application, stopping);
        }
        catch (Exception failure) when (failure is DistributedApplicationException or OperationCanceledException)
        {
            Console.WriteLine($"{run.Name} couldn't be drilled: {failure.Message}");
        }
        finally
        {
            slots.Release();
        }
    }
}

bool Check(AppRun run)
{
    string[] problems = [.. FindProblems(run)];
    Array.ForEach(problems, problem => Console.WriteLine($"FAILED {run.Name}: {problem}"));
    return problems.Length == 0;
}

IEnumerable<string> FindProblems(AppRun run)
{
    // Recording replaces whole rows, so it needs every result of the app.
    foreach (var scenario in options.Records ? Catalog.Scenarios : options.Scenarios)
    {
        if (!run.Results.Defaults.TryGetValue(scenario.Name, out var result))
        {
            yield return $"{scenario} has no result.";
            continue;
        }

        if (run.App.Unreliable.Contains(scenario) && result.Outcome != DrillOutcome.Exited)
        {
            Console.WriteLine($"{run.Name}: The outcome of {scenario} is {result.Outcome}. It varies between runs, so it isn't compared.");
        }
        else if (!options.Records && page.GetOutcome(run.App, scenario) is var recorded && recorded != result.Outcome)
        {
            yield return $"The outcome of {scenario} is {result.Outcome}, but the scorecard has {recorded?.ToString() ?? "none"}.";
        }

        var hasPassedByChance = run.App.Unreliable.Contains(scenario) && result.Outcome == DrillOutcome.Passed;
        if (!hasPassedByChance && Array.Find(run.App.Fixes, fix => fix.Scenario == scenario)?.Cause is { } cause
            && result.Cause?.StartsWith(cause, StringComparison.Ordinal) != true)
        {
            yield return $"The cause in {scenario} is {result.Cause ?? "none"} instead of {cause}.";
        }
    }

    foreach (var fix in (options.Records ? run.App.Fixes : run.Fixes).Where(fix => !run.Results.HasPassed(fix)))
    {
        yield return $"{fix.Scenario} didn't pass with the fix {fix.Name}.";
    }
}
