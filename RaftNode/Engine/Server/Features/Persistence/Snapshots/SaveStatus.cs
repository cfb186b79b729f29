namespace RaftNode.Server.Features.Persistence.Snapshots;

/// <summary>The status of RDB snapshots, as reported by INFO persistence and LASTSAVE.</summary>
internal sealed class SaveStatus
{
    /// <summary>Gets or sets the number of changes since the last successful save.</summary>
    public long Changes { get; set; }

    /// <summary>
    /// Gets or sets the time of the last successful save, in Unix seconds. Before the first save, this is the server's start time.
    /// </summary>
    public long LastSaveAt { get; set; }

    /// <summary>
    /// Gets or sets whether the last background save succeeded. A later successful foreground save also sets this to true.
    /// </summary>
    public bool HasSucceeded { get; set; } = true;

    /// <summary>Gets or sets the elapsed time of the current background save in seconds, or -1 if none is in progress.</summary>
    public long CurrentSeconds { get; set; } = -1;

    /// <summary>Gets or sets the duration of the last background save in seconds, or -1 if there hasn't been one.</summary>
    public long LastSeconds { get; set; } = -1;

    /// <summary>Gets or sets the number of save attempts, including failed ones.</summary>
    public long Count { get; set; }

    /// <summary>Gets or sets whether a background save is scheduled to start as soon as possible.</summary>
    public bool IsScheduled { get; set; }

    /// <summary>Gets or sets the number of keys that were read during the last RDB load.</summary>
    public long LoadedKeys { get; set; }

    /// <summary>Gets or sets the number of keys that were skipped during the last RDB load because they had expired.</summary>
    public long ExpiredKeys { get; set; }
}
