using System.Diagnostics.CodeAnalysis;

namespace RedisTopologies.Testing;

/// <summary>Specifies how an exploration ended. All values except <see cref="Passed"/> and <see cref="Failed"/> are inconclusive.</summary>
public enum ExplorationOutcome
{
    /// <summary>Every run was tried, and none failed.</summary>
    Passed,

    /// <summary>A run failed.</summary>
    Failed,

    /// <summary>The search reached a limit, abandoned a waiting actor, skipped orders, or replayed only one run.</summary>
    Incomplete,

    /// <summary>The actors sent different commands when the same steps were repeated.</summary>
    NotDeterministic,

    /// <summary>An actor shared no key or declared state with the other actors, so there was nothing to reorder.</summary>
    NoSharedState,

    /// <summary>Some commands couldn't be reordered on a connection that several actors used.</summary>
    SharedConnection,
}

/// <summary>Holds the result of <see cref="RedisExplorer.ExploreAsync"/>.</summary>
public sealed class ExplorationResult
{
    private readonly string _text;

    internal ExplorationResult(ExplorationOutcome outcome, int runs, IReadOnlyList<string> warnings, string text) =>
        (Outcome, Runs, Warnings, _text) = (outcome, runs, warnings, text);

    /// <summary>Gets the outcome of the exploration.</summary>
    public ExplorationOutcome Outcome { get; }

    /// <summary>Gets a value indicating whether every run was tried, and none failed.</summary>
    public bool IsComplete => Outcome == ExplorationOutcome.Passed;

    /// <summary>Gets the number of runs that the search took.</summary>
    public int Runs { get; }

    /// <summary>Gets the warnings, which describe the cases that the search didn't check.</summary>
    public IReadOnlyList<string> Warnings { get; }

    /// <summary>Gets the value for <see cref="ExplorerOptions.Replay"/> that repeats the failed run, if there is one.</summary>
    public string? Token { get; internal init; }

    /// <summary>Gets the exception that failed the run, if there is one.</summary>
    public Exception? Exception { get; internal init; }

    /// <summary>Returns the result as text, including the trace of a failed run.</summary>
    public override string ToString() => _text;
}

/// <summary>The exception that is thrown when an exploration finds a failure or is inconclusive.</summary>
[SuppressMessage("Design", "RCS1194", Justification = "The exception always describes a result.")]
public sealed class ExplorationException : Exception
{
    internal ExplorationException(ExplorationResult result)
        : base(result.ToString(), result.Exception) => Result = result;

    /// <summary>Gets the result of the exploration.</summary>
    public ExplorationResult Result { get; }
}
