namespace RaftNode.Server.Features;

/// <summary>State of a feature that is data of the group. The feature's own commands change it in the log, and snapshots keep it.</summary>
internal interface IGroupField
{
    /// <summary>The name of the field in a snapshot.</summary>
    string Name { get; }

    /// <summary>The state after the executed entries. It is empty at the start of a log, and for a snapshot without the field.</summary>
    /// <exception cref="FormatException">The text cannot be read.</exception>
    string Text { get; set; }

    /// <summary>Whether the keys are being replaced over many entries, and must not be used as they are.</summary>
    bool IsDataPartial { get; }
}
