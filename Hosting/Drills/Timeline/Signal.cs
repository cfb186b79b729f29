namespace RedisTopologies.Hosting.Drills.Timeline;

/// <summary>Specifies the kind of Redis activity that a <see cref="Signal"/> represents.</summary>
internal enum SignalKind
{
    Read,
    Write,
    Message,
    Subscription,

    /// <summary>A poll that found work, such as a <c>BRPOP</c> that returned a job or a <c>SET NX</c> that acquired a lock.</summary>
    Result,

    /// <summary>A read that found no value.</summary>
    Miss,

    /// <summary>A <c>PING</c>, which can be the only sign that a loop with infrequent work is alive.</summary>
    Heartbeat,
}

/// <summary>Identifies something that an app does with Redis, without any of its data.</summary>
/// <param name="Kind">The kind of activity.</param>
/// <param name="Command">The name of the command. For a script or a consumer group, it also says which one.</param>
/// <param name="Pattern">The pattern of the first key or of the channel, or null to match any key.</param>
/// <param name="Database">The number of the database.</param>
internal sealed record Signal(SignalKind Kind, string Command, string? Pattern, int Database = 0)
{
    /// <summary>The characters that separate the segments of a key or channel.</summary>
    public const string Separators = ":/#{}|=?&,;()[] ";

    /// <summary>The pattern of the entries of ASP.NET Core's output cache, and the start of the patterns of its tags.</summary>
    public const string OutputCache = "the output cache";

    private static readonly char[] SeparatorList = [.. Separators];

    /// <summary>Gets a value indicating whether this is a write that a replica or a full server would reject.</summary>
    internal bool IsStored => Kind == SignalKind.Write && !Command.EndsWith("PUBLISH", StringComparison.Ordinal);

    /// <summary>Gets a value indicating whether this is a command or a message, as opposed to a detail of one.</summary>
    internal bool IsWork => Kind is SignalKind.Read or SignalKind.Write or SignalKind.Message;

    internal bool IsDeletion => Command is "DEL" or "UNLINK";

    /// <summary>Determines whether another signal differs only in the segments of its pattern that are <c>*</c> in this one.</summary>
    public bool Covers(Signal other) => (Kind, Command, Database) == (other.Kind, other.Command, other.Database)
        && Pattern?.Contains('*', StringComparison.Ordinal) == true && other.Pattern is not null
        && Covers(Pattern, other.Pattern, SeparatorList);

    /// <summary>Determines whether a pattern differs from another one only in the segments that are <c>*</c>.</summary>
    public static bool Covers(string pattern, string other, params char[] separators) =>
        pattern.Split(separators) is var own && other.Split(separators) is var theirs
        && own.Length == theirs.Length && own.Zip(theirs).All(pair => pair.First == pair.Second || pair.First == "*");

    public override string ToString() => Kind switch
    {
        SignalKind.Subscription => $"the subscription to {Pattern}",
        SignalKind.Message => $"messages on {Pattern ?? "any channel"}",
        _ => (string.IsNullOrEmpty(Pattern) ? Command : $"{Command} on {Pattern}") + (Database == 0 ? null : $" in database {Database}")
            + (Kind == SignalKind.Result ? " with a result" : null),
    };
}
