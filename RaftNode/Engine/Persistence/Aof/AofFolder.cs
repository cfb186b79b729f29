using Microsoft.Extensions.Logging;
using RaftNode.Persistence.Files;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Persistence.Aof;

/// <summary>Manages the AOF directory, which contains the base file, the incremental files, and the manifest that lists them.</summary>
/// <param name="dataFolder">The data directory that contains the AOF directory.</param>
/// <param name="settings">The settings that specify the directory and file names.</param>
/// <param name="log">The server's logger.</param>
/// <param name="bringToDisk">A callback that fsyncs a directory and throws an <see cref="IOException"/> on failure.</param>
internal sealed class AofFolder(string dataFolder, AofSettings settings, ILogger log, Action<string> bringToDisk)
{
    private const string TemporaryPrefix = "temp-";

    private readonly string _folder = Path.Combine(dataFolder, settings.FolderName);

    /// <summary>Gets the current manifest. The manifest is durable unless <see cref="Problem"/> is set.</summary>
    public AofManifest Manifest { get; private set; } = AofManifest.Empty;

    /// <summary>Gets the error from the last attempt to fsync the AOF directory, or <see langword="null"/> if it succeeded.</summary>
    /// <remarks>
    /// While this error is set, a power loss could restore the previous manifest, which may not list the file that receives new writes.
    /// Writes must not be acknowledged in this state.
    /// </remarks>
    public string? Problem { get; private set; }

    private string ManifestName => $"{settings.FileName}.manifest";

    private string ManifestPath => Path.Combine(_folder, ManifestName);

    /// <summary>Gets a value indicating whether an AOF exists, in either the multi-part or the legacy single-file layout.</summary>
    public bool HasLog => File.Exists(ManifestPath) || File.Exists(OldPath);

    /// <summary>Gets the path of the legacy single-file AOF, as used before Redis 7.0.</summary>
    private string OldPath => Path.Combine(dataFolder, settings.FileName);

    /// <summary>
    /// Gets a value indicating whether the AOF is older than the RDB snapshot. This is the case if <see cref="NoteOutdated"/> was called
    /// and the AOF has not changed since.
    /// </summary>
    public bool IsOutdated => HasLog && File.Exists(OutdatedPath) && DataFiles.ReadText(OutdatedPath) == Description;

    /// <summary>Gets the path of the marker file that indicates that the AOF is outdated.</summary>
    private string OutdatedPath => Path.Combine(dataFolder, $"{settings.FileName}.outdated");

    /// <summary>Gets the names and lengths of the AOF files as text. The text changes whenever the AOF is written to.</summary>
    private string Description => string.Concat(
        (Directory.Exists(_folder) ? DataFiles.In(_folder, "*") : []).Append(OldPath).Order(StringComparer.Ordinal)
            .Select(path => $"{Path.GetFileName(path)} {DataFiles.LengthOf(path)}\n"));

    /// <summary>Gets the total length of the base and incremental files, in bytes.</summary>
    public long Length => Manifest.Files.Sum(LengthOf);

    /// <summary>Gets the length of the base file, in bytes.</summary>
    public long BaseLength => Manifest.Base is { } file ? LengthOf(file) : 0;

    private string TemporaryIncrementPath => Path.Combine(_folder, $"{TemporaryPrefix}{settings.FileName}.incr");

    public string PathOf(AofFile file) => Path.Combine(_folder, file.Name);

    /// <summary>
    /// Returns a path for temporary RDB data used while creating the specified file. If a crash leaves the data behind, it is deleted on
    /// the next startup.
    /// </summary>
    public string TemporaryPathOf(AofFile file) => Path.Combine(_folder, $"{TemporaryPrefix}{file.Name}.rdb");

    /// <summary>Reads the manifest, if it exists, and deletes files left over from a crash.</summary>
    /// <param name="migrates">Whether to migrate a single-file AOF, as used before Redis 7.0, to the multi-part layout.</param>
    /// <exception cref="AofException">The manifest is corrupt or lists a file that doesn't exist.</exception>
    /// <exception cref="IOException">The directory can't be read.</exception>
    public void Open(bool migrates)
    {
        if (File.Exists(ManifestPath))
        {
            Manifest = Parse(ManifestPath);
        }

        if (migrates && File.Exists(OldPath) && IsOldStyle())
        {
            Migrate();
        }

        if (Manifest.Files.FirstOrDefault(file => !File.Exists(PathOf(file))) is { } missing)
        {
            throw new AofException($"The append log file {missing.Name} doesn't exist, but it is listed in the manifest {ManifestPath}");
        }

        RemoveLeftovers();
    }

    /// <summary>Writes a marker file to record that the RDB snapshot is newer than the current AOF.</summary>
    /// <exception cref="IOException">The marker file can't be written or fsynced.</exception>
    public void NoteOutdated()
    {
        using var file = new AtomicFile(OutdatedPath, TemporaryPrefix + Path.GetFileName(OutdatedPath));
        file.Stream.Write(System.Text.Encoding.UTF8.GetBytes(Description));
        file.PutInPlace();
        bringToDisk(dataFolder);
    }

    /// <summary>Renames the AOF so that it is no longer loaded on startup. No AOF data is deleted.</summary>
    /// <exception cref="IOException">The AOF file or directory can't be renamed.</exception>
    public void SetAside()
    {
        foreach (var path in new[] { _folder, OldPath }.Where(Path.Exists))
        {
            log.AofSetAside(Path.GetFileName(path), DataFiles.SetAside(path));
        }

        DataFiles.Delete(OutdatedPath);
        bringToDisk(dataFolder);
    }

    /// <summary>
    /// Atomically replaces the manifest. If the directory can't be fsynced afterward, the new manifest still takes effect and
    /// <see cref="Problem"/> is set.
    /// </summary>
    /// <exception cref="IOException">The manifest can't be written. The previous manifest remains in effect.</exception>
    public void Replace(AofManifest manifest)
    {
        Create();
        using var file = new AtomicFile(ManifestPath, TemporaryPrefix + ManifestName);
        file.Stream.Write(System.Text.Encoding.UTF8.GetBytes(manifest.ToString()));
        file.PutInPlace();
        Manifest = manifest;
        try
        {
            bringToDisk(_folder);
            Problem = null;
        }
        catch (IOException problem)
        {
            Problem = problem.Message;
            log.AofManifestUnsafe(problem.Message);
        }
    }

    /// <summary>Starts writing a base file. The file gets its final name only when it is complete.</summary>
    /// <exception cref="IOException">The base file can't be written.</exception>
    public AtomicFile CreateBase(AofFile file)
    {
        Create();
        log.AofCreated("base", file.Name);
        return new AtomicFile(PathOf(file), TemporaryPrefix + file.Name);
    }

    /// <summary>Creates a new incremental file and adds it to the end of the manifest.</summary>
    /// <exception cref="IOException">The incremental file or the manifest can't be written. The AOF is unchanged.</exception>
    public AppendFile AddIncrement()
    {
        var manifest = Manifest.WithIncrement(settings.FileName);
        var added = manifest.Increments[^1];
        var file = Create(PathOf(added));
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
        Manifest.Increments.Count == 0 ? AddIncrement() : new AppendFile(PathOf(Manifest.Increments[^1]));

    /// <summary>Creates a temporary incremental file, which is added to the manifest once its base file is complete.</summary>
    /// <exception cref="IOException">The incremental file can't be written.</exception>
    public AppendFile CreateTemporaryIncrement() => Create(TemporaryIncrementPath);

    /// <summary>Deletes the temporary incremental file, which was never added to the manifest.</summary>
    public void RemoveTemporaryIncrement() => Remove(TemporaryIncrementPath);

    /// <summary>Updates the manifest to use a newly written base file, and marks the files that it supersedes as history files.</summary>
    /// <exception cref="IOException">The update failed. The AOF is unchanged.</exception>
    public void AdoptBase(AofFile file, NextIncrement increment)
    {
        var manifest = Manifest.WithBase(file, increments: increment == NextIncrement.Another ? 1 : 0);
        if (increment == NextIncrement.First)
        {
            manifest = manifest.WithIncrement(settings.FileName);
            DataFiles.Move(TemporaryIncrementPath, PathOf(manifest.Increments[^1]), overwrites: true);
        }

        Replace(manifest);
    }

    /// <summary>Deletes a file that is not part of the active AOF. Failures are logged and ignored.</summary>
    public void Remove(AofFile file) => Remove(PathOf(file));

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
    private long LengthOf(AofFile file)
    {
        if (DataFiles.LengthOf(PathOf(file)) is { } length)
        {
            return length;
        }

        log.AofFileMissing(file.Name);
        return 0;
    }

    private void Create()
    {
        if (!Directory.Exists(_folder))
        {
            DataFiles.CreateFolder(_folder);
            bringToDisk(dataFolder);
        }
    }

    private static AofManifest Parse(string path)
    {
        try
        {
            return AofManifest.Parse(DataFiles.ReadText(path));
        }
        catch (AofException problem)
        {
            throw new AofException($"Fatal error in the AOF manifest file {path}: {problem.Message}", problem);
        }
    }

    /// <summary>
    /// Determines whether the AOF still uses the legacy single-file layout. This includes a migration that was interrupted by a crash.
    /// </summary>
    private bool IsOldStyle() =>
        Manifest.IsEmpty || (Manifest.Files is [var only] && only.Name == settings.FileName && !File.Exists(PathOf(only)));

    /// <summary>
    /// Moves a legacy single-file AOF into the AOF directory. The manifest is written before the file is moved, so a crash at any point
    /// loses no data.
    /// </summary>
    private void Migrate()
    {
        var old = new AofFile(settings.FileName, 1, AofFileKind.Base);
        Replace(new AofManifest { Base = old });
        DataFiles.Move(OldPath, PathOf(old), overwrites: false);
        bringToDisk(_folder);
        bringToDisk(dataFolder);
        log.AofMigrated(settings.FileName, settings.FolderName);
    }

    private void RemoveLeftovers()
    {
        if (!Directory.Exists(_folder))
        {
            return;
        }

        foreach (var path in DataFiles.In(_folder, $"{TemporaryPrefix}{settings.FileName}*"))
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
        catch (IOException problem)
        {
            // The file is not part of the active AOF, so leaving it behind only wastes disk space.
            log.AofNotRemoved(problem.Message);
        }
    }
}
