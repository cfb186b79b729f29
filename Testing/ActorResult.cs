namespace RedisTopologies.Testing;

/// <summary>Specifies how an actor's operation ended.</summary>
public enum ActorOutcome
{
    /// <summary>The operation completed successfully.</summary>
    Succeeded,

    /// <summary>The operation threw an exception, but no connection was lost. Its earlier commands may have been executed.</summary>
    Failed,

    /// <summary>The operation crashed, didn't finish, or threw an exception after it lost a connection.</summary>
    Unknown,
}

/// <summary>Holds the result of one actor in <see cref="ExplorerRun.TryRaceAsync"/>.</summary>
/// <param name="Outcome">The outcome.</param>
/// <param name="Exception">The exception that the actor threw, or <see langword="null"/> if there is none.</param>
public sealed record ActorResult(ActorOutcome Outcome, Exception? Exception)
{
    /// <summary>Gets a value indicating whether the operation completed successfully.</summary>
    public bool Succeeded => Outcome == ActorOutcome.Succeeded;
}
