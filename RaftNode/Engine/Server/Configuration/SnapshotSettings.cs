namespace RaftNode.Server.Configuration;

/// <summary>
/// The settings that control where and when RDB snapshots are saved. Their names, defaults and meanings match redis.conf.
/// </summary>
internal sealed class SnapshotSettings
{
    /// <summary>Gets or sets the data directory (<c>dir</c>).</summary>
    public string DirectoryPath { get; set; } = Environment.CurrentDirectory;

    /// <summary>Gets or sets the name of the RDB file (<c>dbfilename</c>).</summary>
    public string FileName { get; set; } = "dump.rdb";

    public SaveRules Rules { get; } = new();

    /// <summary>
    /// Gets or sets a value indicating whether writes are rejected after a snapshot has failed (<c>stop-writes-on-bgsave-error</c>).
    /// </summary>
    public bool StopsWritesOnError { get; set; } = true;

    public string Path => System.IO.Path.Combine(DirectoryPath, FileName);
}
