namespace RedisTopologies.Testing.Exploring.Search;

/// <summary>Describes the state that one step used. Two steps that don't conflict have the same result in either order.</summary>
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

    public IEnumerable<string> Used => Reads.Concat(Writes);

    public bool Overlaps(Footprint other) => IsGlobal || other.IsGlobal || Used.Intersect(other.Used).Any();

    /// <summary>Determines whether either step writes something that the other uses.</summary>
    /// <param name="other">The other step.</param>
    /// <param name="mayBeSame">Determines whether two names may refer to the same state.</param>
    public bool ConflictsWith(Footprint other, Func<string, string, bool> mayBeSame) => IsGlobal || other.IsGlobal
        || Writes.Any(written => other.Used.Any(used => mayBeSame(written, used)))
        || other.Writes.Any(written => Reads.Any(read => mayBeSame(written, read)));
}
