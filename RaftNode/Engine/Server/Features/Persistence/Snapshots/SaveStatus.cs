namespace RaftNode.Server.Features.Persistence.Snapshots;

/// <summary>The status of saving, as INFO persistence and LASTSAVE report it.</summary>
internal sealed class SaveStatus
{
    /// <summary>The number of changes since the data that was saved last.</summary>
    public long Changes { get; set; }

    /// <summary>The time at which the last save that succeeded ended, or the server started; in seconds of Unix time.</summary>
    public long LastSaveAt { get; set; }

    /// <summary>Whether the last save in the background succeeded, or a later one did.</summary>
    public bool HasSucceeded { get; set; } = true;

    /// <summary>The time that the present save in the background has taken so far, in seconds; -1 when there is none.</summary>
    public long CurrentSeconds { get; set; } = -1;

    /// <summary>The time that the last save in the background took, in seconds; -1 when there was none.</summary>
    public long LastSeconds { get; set; } = -1;

    /// <summary>The number of times that all data was saved, or was tried to be.</summary>
    public long Count { get; set; }

    /// <summary>Whether one is to begin as soon as it can.</summary>
    public bool IsScheduled { get; set; }

    /// <summary>The number of keys that were loaded at the start.</summary>
    public long LoadedKeys { get; set; }

    /// <summary>The number of keys that were not loaded, since their time was over.</summary>
    public long ExpiredKeys { get; set; }
}
