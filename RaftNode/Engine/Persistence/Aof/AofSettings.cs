namespace RaftNode.Persistence.Aof;

/// <summary>Specifies when the AOF is fsynced (<c>appendfsync</c>).</summary>
internal enum AofSync
{
    /// <summary>Fsync before replying, so that acknowledged writes survive a power loss.</summary>
    Always,

    /// <summary>Fsync once per second. A power loss can lose one second of writes, or two if the disk is slow.</summary>
    EverySecond,

    /// <summary>Let the operating system decide when to flush data to disk.</summary>
    Never,
}

/// <summary>Contains the append-only file (AOF) settings. Their names, defaults, and meanings match redis.conf.</summary>
internal sealed class AofSettings
{
    /// <summary>Gets or sets a value indicating whether the AOF is enabled (<c>appendonly</c>).</summary>
    public bool IsEnabled { get; set; }

    /// <summary>Gets or sets a callback that is invoked before <see cref="IsEnabled"/> changes at run time.</summary>
    public Action<bool> EnabledChanging { get; set; } = static _ => { };

    /// <summary>Gets or sets the prefix of the AOF file names (<c>appendfilename</c>).</summary>
    public string FileName { get; set; } = "appendonly.aof";

    /// <summary>Gets or sets the name of the AOF directory within the data directory (<c>appenddirname</c>).</summary>
    public string DirectoryName { get; set; } = "appendonlydir";

    public AofSync Sync { get; set; } = AofSync.EverySecond;

    /// <summary>
    /// Gets or sets a value indicating whether fsync is skipped while a snapshot is being written (<c>no-appendfsync-on-rewrite</c>).
    /// </summary>
    public bool NoSyncOnRewrite { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether an AOF that ends with an incomplete command is truncated and loaded instead of rejected
    /// (<c>aof-load-truncated</c>).
    /// </summary>
    public bool LoadsTruncated { get; set; } = true;

    /// <summary>
    /// Gets or sets a value indicating whether the base file is written in RDB format instead of as commands (<c>aof-use-rdb-preamble</c>).
    /// </summary>
    public bool HasRdbBase { get; set; } = true;

    /// <summary>
    /// Gets or sets a value indicating whether timestamp annotations are written to the AOF (<c>aof-timestamp-enabled</c>).
    /// </summary>
    public bool HasTimestamps { get; set; }

    /// <summary>
    /// Gets or sets the percentage by which the AOF must grow over its base size to trigger an automatic rewrite. A value of 0 disables
    /// automatic rewrites.
    /// </summary>
    public int RewritePercentage { get; set; } = 100;

    /// <summary>Gets or sets the minimum AOF size, in bytes, for an automatic rewrite.</summary>
    public long RewriteMinBytes { get; set; } = 64L * 1024 * 1024;
}
