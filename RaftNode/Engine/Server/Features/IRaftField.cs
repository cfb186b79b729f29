namespace RaftNode.Server.Features;

/// <summary>
/// Represents feature state that is replicated by Raft. The feature's commands change it through the log, and it is stored in snapshots.
/// </summary>
internal interface IRaftField
{
    /// <summary>Gets the name of the field in a snapshot.</summary>
    string Name { get; }

    /// <summary>
    /// Gets or sets the serialized state as of the last applied entry. It is empty for a new log or a snapshot that doesn't have the field.
    /// </summary>
    /// <exception cref="FormatException">The text can't be parsed.</exception>
    string Text { get; set; }

    /// <summary>
    /// Gets a value indicating whether the data set is incomplete because it is being replaced across multiple log entries.
    /// </summary>
    bool IsDataPartial { get; }
}
