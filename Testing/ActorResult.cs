namespace RedisTopologies.Testing;

/// <summary>Specifies what the caller of an operation can know about it.</summary>
public enum ActorOutcome
{
    /// <summary>The actor returned.</summary>
    Succeeded,

    /// <summary>The actor threw an exception, and received the replies to all of its commands. Earlier commands may have run.</summary>
    Failed,

    /// <summary>The actor crashed, didn't finish, or threw an exception after its connection closed.</summary>
    Unknown,
}

/// <summary>Holds the result of one actor in <see cref="ExplorerRun.TryRaceAsync"/>.</summary>
/// <param name="Outcome">The outcome.</param>
/// <param name="Exception">The exception that the actor threw, or <see langword="null"/> if there is none.</param>
public sealed record ActorResult(ActorOutcome Outcome, Exception? Exception)
{
    /// <summary>Gets a value indicating whether the actor returned.</summary>
    public bool Succeeded => Outcome == ActorOutcome.Succeeded;
}
