using Microsoft.Extensions.Logging;
using RaftNode.Persistence.Files;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Persistence.Aof;

/// <summary>Manages the AOF directory, which contains the base file, the incremental files, and the manifest that lists them.</summary>
/// <param name="dataDirectory">The data directory that contains the AOF directory.</param>
/// <param name="settings">The settings that specify the directory and file names.</param>
/// <param name="log">The server's logger.</param>
/// <param name="syncDirectory">A callback that fsyncs a directory and throws an <see cref="IOException"/> on failure.</param>
internal sealed class AofDirectory(string dataDirectory, AofSettings settings, ILogger log, Action<string> syncDirectory)
{
    private const string TemporaryPrefix = "temp-";

    private readonly string _directory = Path.Combine(dataDirectory, settings.DirectoryName);

    /// <summary>Gets the current manifest. The manifest is durable unless <see cref="Error"/> is set.</summary>
    public AofManifest Manifest { get; private set; } = AofManifest.Empty;

    /// <summary>Gets the error from the last attempt to fsync the AOF directory, or <see langword="null"/> if it succeeded.</summary>
    /// <remarks>
    /// While this error is set, a power loss could restore the previous manifest, which may not list the file that receives new writes.
    /// Writes must not be acknowledged in this state.
    /// </remarks>
    public string? Error { get; private set; }

    private string ManifestName => $"{settings.FileName}.manifest";

    private string ManifestPath => Path.Combine(_directory, ManifestName);

    /// <summary>Gets a value indicating whether an AOF exists, in either the multi-part or the legacy single-file layout.</summary>
    public bool HasLog => File.Exists(ManifestPath) || File.Exists(LegacyPath);

    /// <summary>Gets the path of the legacy single-file AOF, as used before Redis 7.0.</summary>
    private string LegacyPath => Path.Combine(dataDirectory, settings.FileName);

    /// <summary>
    /// Gets a value indicating whether the AOF is older than the RDB snapshot. This is the case if <see cref="MarkOutdated"/> was called
    /// and the AOF has not changed since.
    /// </summary>
    public bool IsOutdated => HasLog && File.Exists(OutdatedPath) && DataFiles.ReadText(OutdatedPath) == Fingerprint;

    /// <summary>Gets the path of the marker file that indicates that the AOF is outdated.</summary>
    private string OutdatedPath => Path.Combine(dataDirectory, $"{settings.FileName}.outdated");

    /// <summary>Gets the names and lengths of the AOF files as text. The text changes whenever the AOF is written to.</summary>
    private string Fingerprint => string.Concat(
        (Directory.Exists(_directory) ? DataFiles.GetFiles(_directory, "*") : []).Append(LegacyPath).Order(StringComparer.Ordinal)
            .Select(path => $"{Path.GetFileName(path)} {DataFiles.GetLength(path)}\n"));

    /// <summary>Gets the total length of the base and incremental files, in bytes.</summary>
    public long Length => Manifest.Files.Sum(GetLength);

    /// <summary>Gets the length of the base file, in bytes.</summary>
    public long BaseLength => Manifest.Base is { } file ? GetLength(file) : 0;

    private string TemporaryIncrementPath => Path.Combine(_directory, $"{TemporaryPrefix}{settings.FileName}.incr");

    public string GetPath(AofFile file) => Path.Combine(_directory, file.Name);

    /// <summary>
    /// Returns a path for temporary RDB data used while creating the specified file. If a crash leaves the data behind, it is deleted on
    /// the next startup.
    /// </summary>
    public string GetTemporaryPath(AofFile file) => Path.Combine(_directory, $"{TemporaryPrefix}{file.Name}.rdb");

    /// <summary>Reads the manifest, if it exists, and deletes files left over from a crash.</summary>
    /// <param name="migrate">Whether to migrate a single-file AOF, as used before Redis 7.0, to the multi-part layout.</param>
    /// <exception cref="AofException">The manifest is corrupt or lists a file that doesn't exist.</exception>
    /// <exception cref="IOException">The directory can't be read.</exception>
    public void Open(bool migrate)
    {
        if (File.Exists(ManifestPath))
        {
            Manifest = Parse(ManifestPath);
        }

        if (migrate && File.Exists(LegacyPath) && IsLegacyLayout())
        {
            Migrate();
        }

        if (Manifest.Files.FirstOrDefault(file => !File.Exists(GetPath(file))) is { } missing)
        {
            throw new AofException($"The append log file {missing.Name} doesn't exist, but it is listed in the manifest {ManifestPath}");
        }

        RemoveLeftovers();
    }

    /// <summary>Writes a marker file to record that the RDB snapshot is newer than the current AOF.</summary>
    /// <exception cref="IOException">The marker file can't be written or fsynced.</exception>
    public void MarkOutdated()
    {
        using var file = new AtomicFile(OutdatedPath, TemporaryPrefix + Path.GetFileName(OutdatedPath));
        file.Stream.Write(System.Text.Encoding.UTF8.GetBytes(Fingerprint));
        file.MoveIntoPlace();
        syncDirectory(dataDirectory);
    }

    /// <summary>Renames the AOF so that it is no longer loaded on startup. No AOF data is deleted.</summary>
    /// <exception cref="IOException">The AOF file or directory can't be renamed.</exception>
    public void Archive()
    {
        foreach (var path in new[] { _directory, LegacyPath }.Where(Path.Exists))
        {
            log.AofSetAside(Path.GetFileName(path), DataFiles.Archive(path));
        }

        DataFiles.Delete(OutdatedPath);
        syncDirectory(dataDirectory);
    }

    /// <summary>
    /// Atomically replaces the manifest. If the directory can't be fsynced afterward, the new manifest still takes effect and
    /// <see cref="Error"/> is set.
    /// </summary>
    /// <exception cref="IOException">The manifest can't be written. The previous manifest remains in effect.</exception>
    public void Replace(AofManifest manifest)
    {
        Create();
        using var file = new AtomicFile(ManifestPath, TemporaryPrefix + ManifestName);
        file.Stream.Write(System.Text.Encoding.UTF8.GetBytes(manifest.ToString()));
        file.MoveIntoPlace();
        Manifest = manifest;
        try
        {
            syncDirectory(_directory);
            Error = null;
        }
        catch (IOException exception)
        {
            Error = exception.Message;
            log.AofManifestUnsafe(exception.Message);
        }
    }

    /// <summary>Starts writing a base file. The file gets its final name only when it is complete.</summary>
    /// <exception cref="IOException">The base file can't be written.</exception>
    public AtomicFile CreateBase(AofFile file)
    {
        Create();
        log.AofCreated("base", file.Name);
        return new AtomicFile(GetPath(file), TemporaryPrefix + file.Name);
    }

    /// <summary>Creates a new incremental file and adds it to the end of the manifest.</summary>
    /// <exception cref="IOException">The incremental file or the manifest can't be written. The AOF is unchanged.</exception>
    public AppendFile AddIncrement()
    {
        var manifest = Manifest.WithIncrement(settings.FileName);
        var added = manifest.Increments[^1];
        var file = Create(GetPath(added));
        try
        {
            Replace(manifest);
        }
        catch (IOException)
        {
            file.Dispose();
            Remove(added);
            throw;
        }

        log.AofCreated("incr", added.Name);
        return file;
    }

    /// <summary>Opens the last incremental file for appending, or creates one if the manifest has none.</summary>
    /// <exception cref="IOException">The incremental file or the manifest can't be written.</exception>
    public AppendFile OpenLastIncrement() =>
        Manifest.Increments.Count == 0 ? AddIncrement() : new AppendFile(GetPath(Manifest.Increments[^1]));

    /// <summary>Creates a temporary incremental file, which is added to the manifest once its base file is complete.</summary>
    /// <exception cref="IOException">The incremental file can't be written.</exception>
    public AppendFile CreateTemporaryIncrement() => Create(TemporaryIncrementPath);

    /// <summary>Deletes the temporary incremental file, which was never added to the manifest.</summary>
    public void RemoveTemporaryIncrement() => Remove(TemporaryIncrementPath);

    /// <summary>Updates the manifest to use a newly written base file, and marks the files that it supersedes as history files.</summary>
    /// <exception cref="IOException">The update failed. The AOF is unchanged.</exception>
    public void AdoptBase(AofFile file, NextIncrement increment)
    {
        var manifest = Manifest.WithBase(file, increments: increment == NextIncrement.Additional ? 1 : 0);
        if (increment == NextIncrement.First)
        {
            manifest = manifest.WithIncrement(settings.FileName);
            DataFiles.Move(TemporaryIncrementPath, GetPath(manifest.Increments[^1]), overwrite: true);
        }

        Replace(manifest);
    }

    /// <summary>Deletes a file that is not part of the active AOF. Failures are logged and ignored.</summary>
    public void Remove(AofFile file) => Remove(GetPath(file));

    /// <summary>Creates an empty file, replacing any file left over from an earlier attempt.</summary>
    private AppendFile Create(string path)
    {
        Create();
        DataFiles.Delete(path);
        return new AppendFile(path);
    }

    /// <summary>
    /// Returns the length of a file, or 0 if the file is missing. A missing file is only logged, because the running server has the data in
    /// memory.
    /// </summary>
    private long GetLength(AofFile file)
    {
        if (DataFiles.GetLength(GetPath(file)) is { } length)
        {
            return length;
        }

        log.AofFileMissing(file.Name);
        return 0;
    }

    private void Create()
    {
        if (!Directory.Exists(_directory))
        {
            DataFiles.CreateDirectory(_directory);
            syncDirectory(dataDirectory);
        }
    }

    private static AofManifest Parse(string path)
    {
        try
        {
            return AofManifest.Parse(DataFiles.ReadText(path));
        }
        catch (AofException exception)
        {
            throw new AofException($"Fatal error in the AOF manifest file {path}: {exception.Message}", exception);
        }
    }

    /// <summary>
    /// Determines whether the AOF still uses the legacy single-file layout. This includes a migration that was interrupted by a crash.
    /// </summary>
    private bool IsLegacyLayout() =>
        Manifest.IsEmpty || (Manifest.Files is [var only] && only.Name == settings.FileName && !File.Exists(GetPath(only)));

    /// <summary>
    /// Moves a legacy single-file AOF into the AOF directory. The manifest is written before the file is moved, so a crash at any point
    /// loses no data.
    /// </summary>
    private void Migrate()
    {
        var old = new AofFile(settings.FileName, 1, AofFileKind.Base);
        Replace(new AofManifest { Base = old });
        DataFiles.Move(LegacyPath, GetPath(old), overwrite: false);
        syncDirectory(_directory);
        syncDirectory(dataDirectory);
        log.AofMigrated(settings.FileName, settings.DirectoryName);
    }

    private void RemoveLeftovers()
    {
        if (!Directory.Exists(_directory))
        {
            return;
        }

        foreach (var path in DataFiles.GetFiles(_directory, $"{TemporaryPrefix}{settings.FileName}*"))
        {
            Remove(path);
        }

        foreach (var file in Manifest.History)
        {
            Remove(file);
        }

        if (Manifest.History.Count > 0)
        {
            Replace(Manifest.Without(Manifest.History));
        }
    }

    private void Remove(string path)
    {
        try
        {
            DataFiles.Delete(path);
        }
        catch (IOException exception)
        {
            // The file is not part of the active AOF, so leaving it behind only wastes disk space.
            log.AofNotRemoved(exception.Message);
        }
    }
}
