namespace RaftNode.Server.Features;

/// <summary>A section of INFO.</summary>
/// <param name="Title">The title in the first line; in lower case it is the name that INFO is asked for.</param>
/// <param name="Read">Returns the section's lines, under names that scripts look for.</param>
internal sealed record InfoSection(string Title, Func<IEnumerable<(string Name, object Value)>> Read)
{
    /// <summary>Whether INFO without arguments includes the section.</summary>
    public bool IsUsual { get; init; } = true;

    public string Name { get; } = Title.ToLowerInvariant();
}
