namespace RedisTopologies.Testing.Exploring.Search;

/// <summary>Describes the state that one step used.</summary>
/// <param name="Name">The name of the step's command. It must be the same whenever the step is repeated.</param>
internal sealed record Footprint(string Name)
{
    public HashSet<string> Reads { get; } = new(StringComparer.Ordinal);

    /// <summary>Gets the names of the state that the step modified. A <c>SET NX</c> that fails counts as a read.</summary>
    public HashSet<string> Writes { get; } = new(StringComparer.Ordinal);

    /// <summary>
    /// Gets or sets a value indicating whether the step conflicts with every other, for example because it woke an actor.
    /// </summary>
    public bool IsGlobal { get; set; }

    /// <summary>Gets or sets a value indicating whether the step delivered a message, or the reply to a blocking command.</summary>
    public bool HasDelivery { get; set; }

    /// <summary>Gets or sets a value indicating whether commands remain on a shared connection after the step.</summary>
    public bool OccupiesConnection { get; set; }

    /// <summary>Gets or sets a value indicating whether the step read the time, or used a key that has an expiration.</summary>
    public bool UsesClock { get => field || AdvancesClock; set; }

    public bool AdvancesClock { get; init; }

    public IEnumerable<string> Used => Reads.Concat(Writes);

    public bool Overlaps(Footprint other) => IsGlobal || other.IsGlobal || Used.Intersect(other.Used).Any();

    /// <summary>Determines whether two steps are possible in either order, and have the same result in both.</summary>
    public bool CanSwapWith(Footprint other, Func<string, string, bool> mayBeSame) => !OccupiesConnection && !other.OccupiesConnection
        && !(AdvancesClock && other.UsesClock) && !(UsesClock && other.AdvancesClock) && !ConflictsWith(other, mayBeSame);

    /// <summary>Determines whether either step writes something that the other uses.</summary>
    /// <param name="other">The other step.</param>
    /// <param name="mayBeSame">Determines whether two names may refer to the same state.</param>
    public bool ConflictsWith(Footprint other, Func<string, string, bool> mayBeSame) => IsGlobal || other.IsGlobal
        || Writes.Any(written => other.Used.Any(used => mayBeSame(written, used)))
        || other.Writes.Any(written => Reads.Any(read => mayBeSame(written, read)));
}
