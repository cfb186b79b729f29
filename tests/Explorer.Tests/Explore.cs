using RedisTopologies.Testing;

namespace Explorer.Tests;

/// <summary>Provides assertions on explorations.</summary>
internal static class Explore
{
    public static ExplorerOptions NoFaults { get; } = new() { Faults = ExplorerFaults.None };

    /// <summary>Explores a scenario without printing its warnings, and asserts its outcome.</summary>
    public static async Task<ExplorationResult> ExpectAsync(
        ExplorationOutcome outcome, Func<ExplorerRun, Task> scenario, ExplorerOptions? options = null)
    {
        ExplorationResult result;
        try
        {
            result = await RedisExplorer.ExploreAsync(scenario, (options ?? new()) with { Output = _ => { } });
        }
        catch (ExplorationException failure)
        {
            result = failure.Result;
        }

        Assert.True(result.Outcome == outcome, $"{result}");
        return result;
    }

    public static Task<ExplorationResult> PassesAsync(Func<ExplorerRun, Task> scenario, ExplorerOptions? options = null) =>
        ExpectAsync(ExplorationOutcome.Passed, scenario, options);

    /// <summary>Asserts that a scenario fails, and that the token of the failure repeats it.</summary>
    public static async Task<ExplorationResult> FailsAsync(Func<ExplorerRun, Task> scenario, ExplorerOptions? options = null)
    {
        var found = await ExpectAsync(ExplorationOutcome.Failed, scenario, options);
        var replayed = await ExpectAsync(ExplorationOutcome.Failed, scenario, (options ?? new()) with { Replay = found.Token });
        Assert.Equal(found.Token, replayed.Token);
        return found;
    }

    /// <summary>Asserts that a scenario passes with its fix, and returns its failure without the fix.</summary>
    public static async Task<ExplorationResult> BugAndFixAsync(Func<ExplorerRun, bool, Task> scenario, ExplorerOptions? options = null)
    {
        await PassesAsync(run => scenario(run, true), options);
        return await FailsAsync(run => scenario(run, false), options);
    }
}
