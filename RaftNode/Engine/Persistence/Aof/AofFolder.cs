using Microsoft.Extensions.Logging;
using RaftNode.Persistence.Files;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Persistence.Aof;

/// <summary>The folder that the log is in, with its files and the manifest that says which of them count.</summary>
/// <param name="dataFolder">The folder of all data, in which this one is.</param>
/// <param name="settings">The settings, which name the folder and its files.</param>
/// <param name="log">The server's log.</param>
/// <param name="bringToDisk">Syncs a folder, or throws an <see cref="IOException"/>.</param>
internal sealed class AofFolder(string dataFolder, AofSettings settings, ILogger log, Action<string> bringToDisk)
{
    private const string TemporaryPrefix = "temp-";

    private readonly string _folder = Path.Combine(dataFolder, settings.FolderName);

    /// <summary>The files of the log. The manifest is on the disk unless there is a <see cref="Problem"/>.</summary>
    public AofManifest Manifest { get; private set; } = AofManifest.Empty;

    /// <summary>
    /// The reason why a power loss may bring the previous manifest back, or null. New changes may then be in a file that it does not name,
    /// so no write may be acknowledged.
    /// </summary>
    public string? Problem { get; private set; }

    private string ManifestName => $"{settings.FileName}.manifest";

    private string ManifestPath => Path.Combine(_folder, ManifestName);

    /// <summary>Whether there is a log, of one file or of several.</summary>
    public bool HasLog => File.Exists(ManifestPath) || File.Exists(OldPath);

    /// <summary>The path that a log of one file had before there was a folder.</summary>
    private string OldPath => Path.Combine(dataFolder, settings.FileName);

    /// <summary>
    /// Whether a snapshot is newer than the log as it is: <see cref="NoteOutdated"/> has said so, and nothing was written to the log since.
    /// </summary>
    public bool IsOutdated => HasLog && File.Exists(OutdatedPath) && DataFiles.ReadText(OutdatedPath) == Description;

    /// <summary>The file that records the outdated state of the log.</summary>
    private string OutdatedPath => Path.Combine(dataFolder, $"{settings.FileName}.outdated");

    /// <summary>The files of the log with their lengths, which change with all that is written to it.</summary>
    private string Description => string.Concat(
        (Directory.Exists(_folder) ? DataFiles.In(_folder, "*") : []).Append(OldPath).Order(StringComparer.Ordinal)
            .Select(path => $"{Path.GetFileName(path)} {DataFiles.LengthOf(path)}\n"));

    /// <summary>The length of all files that count, in bytes.</summary>
    public long Length => Manifest.Files.Sum(LengthOf);

    /// <summary>The length of the base, in bytes.</summary>
    public long BaseLength => Manifest.Base is { } file ? LengthOf(file) : 0;

    private string TemporaryIncrementPath => Path.Combine(_folder, $"{TemporaryPrefix}{settings.FileName}.incr");

    public string PathOf(AofFile file) => Path.Combine(_folder, file.Name);

    /// <summary>A path for temporary data while a file is made. Leftovers of a crash there are removed.</summary>
    public string TemporaryPathOf(AofFile file) => Path.Combine(_folder, $"{TemporaryPrefix}{file.Name}.rdb");

    /// <summary>Reads the manifest, if there is one, and removes the leftovers of a crash.</summary>
    /// <param name="migrates">Whether a log of one file, as servers had it before Redis 7.0, is taken over.</param>
    /// <exception cref="AofException">The manifest is damaged, or names a file that is not there.</exception>
    /// <exception cref="IOException">The folder cannot be read.</exception>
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
            throw new AofException($"The append log file {missing.Name} doesn't exist, which the manifest {ManifestPath} names");
        }

        RemoveLeftovers();
    }

    /// <summary>Notes that a snapshot is newer than the log as it is.</summary>
    /// <exception cref="IOException">The note cannot be written or synced.</exception>
    public void NoteOutdated()
    {
        using var file = new AtomicFile(OutdatedPath, TemporaryPrefix + Path.GetFileName(OutdatedPath));
        file.Stream.Write(System.Text.Encoding.UTF8.GetBytes(Description));
        file.PutInPlace();
        bringToDisk(dataFolder);
    }

    /// <summary>Gives the log another name, so that it is not taken for the data any more. Nothing of it is removed.</summary>
    /// <exception cref="IOException">A file or folder of the log cannot be renamed.</exception>
    public void SetAside()
    {
        foreach (var path in new[] { _folder, OldPath }.Where(Path.Exists))
        {
            log.AofSetAside(Path.GetFileName(path), DataFiles.SetAside(path));
        }

        DataFiles.Delete(OutdatedPath);
        bringToDisk(dataFolder);
    }

    /// <summary>Replaces the manifest. If the folder cannot be synced, the new one applies anyway, with a <see cref="Problem"/>.</summary>
    /// <exception cref="IOException">The one before still counts.</exception>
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

    /// <summary>Begins a base, which appears when it is complete.</summary>
    /// <exception cref="IOException">The base file cannot be written.</exception>
    public AtomicFile CreateBase(AofFile file)
    {
        Create();
        log.AofCreated("base", file.Name);
        return new AtomicFile(PathOf(file), TemporaryPrefix + file.Name);
    }

    /// <summary>Makes another increment the last one.</summary>
    /// <exception cref="IOException">The increment or the manifest cannot be written. The log is unchanged.</exception>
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

    /// <summary>The last increment, to go on with; one is added where there is none.</summary>
    /// <exception cref="IOException">The increment or the manifest cannot be written.</exception>
    public AppendFile OpenLastIncrement() =>
        Manifest.Increments.Count == 0 ? AddIncrement() : new AppendFile(PathOf(Manifest.Increments[^1]));

    /// <summary>Begins an increment that does not count until its base is there.</summary>
    /// <exception cref="IOException">The increment cannot be written.</exception>
    public AppendFile CreateTemporaryIncrement() => Create(TemporaryIncrementPath);

    /// <summary>Removes an increment that never counted.</summary>
    public void RemoveTemporaryIncrement() => Remove(TemporaryIncrementPath);

    /// <summary>Makes an existing base the start of the log. The files that it covers become history.</summary>
    /// <exception cref="IOException">The log is unchanged.</exception>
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

    /// <summary>Removes a file that does not count.</summary>
    public void Remove(AofFile file) => Remove(PathOf(file));

    /// <summary>Creates an empty file, in place of any that an earlier attempt left.</summary>
    private AppendFile Create(string path)
    {
        Create();
        DataFiles.Delete(path);
        return new AppendFile(path);
    }

    /// <summary>Returns the length of a file on the disk: 0 when it is gone, which the data of a server that runs does not need.</summary>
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

    /// <summary>Whether the log is the one of one file: it may have been taken over in part before a crash.</summary>
    private bool IsOldStyle() =>
        Manifest.IsEmpty || (Manifest.Files is [var only] && only.Name == settings.FileName && !File.Exists(PathOf(only)));

    /// <summary>A manifest that names the file comes before the file: nothing is lost whenever this is broken off.</summary>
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
            // It does not count, and costs its room only.
            log.AofNotRemoved(problem.Message);
        }
    }
}
