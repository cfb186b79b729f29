namespace RaftNode.Server.Features;

/// <summary>Defines a section of the INFO reply.</summary>
/// <param name="Title">The section heading. Its lowercase form is the section name that clients pass to INFO.</param>
/// <param name="Read">Returns the section's fields. External scripts depend on the field names.</param>
internal sealed record InfoSection(string Title, Func<IEnumerable<(string Name, object Value)>> Read)
{
    /// <summary>Gets a value indicating whether the section is included when INFO is called without arguments.</summary>
    public bool IsDefault { get; init; } = true;

    public string Name { get; } = Title.ToLowerInvariant();
}
