using RedisTopologies.Testing.Exploring.Clients;

namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Describes why a run failed.</summary>
/// <param name="Text">A sentence that describes the failure.</param>
/// <param name="Exception">The exception, or null if there is none.</param>
internal sealed record Failure(string Text, Exception? Exception = null)
{
    /// <summary>Gets the type and the message of the exception, or the text if there is none.</summary>
    public string Summary => Exception is null ? Text : $"{Exception.GetType().Name}: {Exception.Message}";
}

/// <summary>Determines the result of each actor in a race, and whether any result fails the run.</summary>
internal static class RaceResults
{
    public static ActorResult GetResult(Actor actor) => actor.IsInterrupted ? new(ActorOutcome.Unknown, Exception: null)
        : actor.Exception is not { } exception ? new(ActorOutcome.Succeeded, Exception: null)
        : new((actor.Faults & ~ExplorerFaults.ErrorReply) == ExplorerFaults.None ? ActorOutcome.Failed : ActorOutcome.Unknown, exception);

    /// <summary>Returns the failure of an actor, or null if the scenario decides whether the run passes.</summary>
    /// <param name="race">The race, which has ended.</param>
    /// <param name="returnsFailures">Whether the scenario receives the exceptions of its actors.</param>
    public static Failure? FindFailure(Race race, bool returnsFailures) =>
        race.Actors.FirstOrDefault(actor => IsFailure(actor, race, returnsFailures)) is { } failed
            ? new($"Actor {failed.Name} threw an exception.", failed.Exception)
            : race is { HasFault: false, Hung: [var hung, ..] }
                ? new($"Actor {hung.Name} didn't finish, although no fault was injected. If it's only slow, use run.TimeProvider "
                    + $"for its delays, or increase {nameof(ExplorerOptions)}.{nameof(ExplorerOptions.HangTimeout)}.")
                : null;

    /// <summary>Determines whether an exception comes from a test framework or an assertion library.</summary>
    private static bool IsAssertion(Exception exception) =>
        exception.GetType().FullName is { } name
        && (name.Contains("Assert", StringComparison.Ordinal) || name.StartsWith("Xunit.", StringComparison.Ordinal)
            || (exception.InnerException is { } inner && IsAssertion(inner)));

    /// <summary>Determines whether an actor's exception fails the run, as opposed to being a result that the scenario can check.</summary>
    private static bool IsFailure(Actor actor, Race race, bool returnsFailures) => actor.Exception switch
    {
        null => false,
        var exception when exception is RunEndedException || IsAssertion(exception) => true,
        _ when actor.IsStopped || actor.Faults != ExplorerFaults.None => false,
        NullReferenceException or InvalidCastException or IndexOutOfRangeException => true,

        // One actor's fault can make another give up, for example on a lock that was never released.
        _ => !returnsFailures && !race.Steps.Exists(step => (step.Choice.Fault & ExplorerFaults.Default) != ExplorerFaults.None),
    };
}
