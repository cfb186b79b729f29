using RedisTopologies.Testing.Exploring;
using RedisTopologies.Testing.Exploring.Verdicts;

namespace RedisTopologies.Testing;

/// <summary>Runs code that uses Redis in every distinct order of its commands, and with a fault at each command.</summary>
public static class RedisExplorer
{
    /// <summary>Runs a scenario repeatedly against an in-process server, until a run fails or all runs have been tried.</summary>
    /// <param name="scenario">
    /// A callback that creates the objects under test, calls <see cref="ExplorerRun.RaceAsync"/> or <see cref="ExplorerRun.TryRaceAsync"/>,
    /// and throws if the result is wrong. Each call gets an empty server, and must not depend on the state of an earlier call.
    /// </param>
    /// <param name="options">The faults and limits, or <see langword="null"/> for the defaults.</param>
    /// <param name="cancellationToken">A token to cancel the exploration.</param>
    /// <returns>The result of a search that found no failure. Its warnings are written to <see cref="ExplorerOptions.Output"/>.</returns>
    /// <exception cref="ExplorationException">A run failed, or the search is inconclusive.</exception>
    /// <exception cref="InvalidOperationException">The scenario uses its <see cref="ExplorerRun"/> incorrectly.</exception>
    public static async Task<ExplorationResult> ExploreAsync(
        Func<ExplorerRun, Task> scenario, ExplorerOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(scenario);
        options ??= new();
        var result = await Exploration.RunAsync(scenario, options, cancellationToken).ConfigureAwait(false);
        if (!result.IsComplete && (!options.AllowInconclusive || result.Outcome == ExplorationOutcome.Failed))
        {
            throw new ExplorationException(result);
        }

        if (!result.IsComplete || result.Warnings.Count > 0)
        {
            (options.Output ?? TestOutput.Write)($"{TestOutput.GetName(scenario.Method)}: {result}");
        }

        return result;
    }
}
