using Microsoft.Extensions.Logging;
using RaftNode.Persistence.Files;
using RaftNode.Persistence.Rdb;
using RaftNode.Persistence.Snapshots;
using RaftNode.Server.Configuration;
using RaftNode.Server.Data;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Persistence.Snapshots;

/// <summary>Saves and loads the RDB snapshot file (<c>dump.rdb</c>).</summary>
internal sealed class DatabaseFile(
    IReadOnlyList<Keyspace> databases,
    StoreState state,
    StoreSettings storeSettings,
    RdbSettings rdbSettings,
    SnapshotSettings settings,
    TimeProvider time,
    ILogger log)
{
    private int _backgroundFiles;

    /// <summary>Saves the dataset synchronously, blocking the server until the file is complete.</summary>
    /// <exception cref="IOException">A write or fsync failed. The previous file is kept unless only the directory fsync failed.</exception>
    public void Save()
    {
        using var file = new AtomicFile(settings.Path, TemporaryFiles.Name);
        Write(file.Stream, isAofBase: false);
        file.Commit();
    }

    /// <summary>Writes the dataset to a stream synchronously, in RDB format.</summary>
    /// <param name="target">The stream to write to.</param>
    /// <param name="isAofBase">Whether the output is an AOF base file.</param>
    /// <exception cref="IOException">The stream can't be written.</exception>
    public void Write(Stream target, bool isAofBase) =>
        RdbSaver.Save(target, databases, state, rdbSettings, GetAuxiliaryFields(isAofBase));

    /// <summary>Opens a temporary file for a background save. The file replaces the RDB file when the snapshot is complete.</summary>
    /// <exception cref="IOException">The temporary file can't be created in the snapshot directory.</exception>
    public ISnapshotTarget OpenInBackground() =>
        new AtomicFile(settings.Path, TemporaryFiles.GetName(Interlocked.Increment(ref _backgroundFiles)));

    /// <summary>Loads the RDB file, or returns null if it doesn't exist.</summary>
    /// <param name="replaces">Whether keys in the file may overwrite existing keys.</param>
    /// <exception cref="RdbException">The file is corrupt. The databases are left empty.</exception>
    /// <exception cref="IOException">The file can't be read.</exception>
    public RdbLoader? Load(bool replaces)
    {
        if (!File.Exists(settings.Path))
        {
            return null;
        }

        var start = time.GetTimestamp();
        var loader = Read(replaces);
        LogAuxiliaryFields(loader.Auxiliary);
        foreach (var correction in loader.Corrections)
        {
            log.DataAdapted(settings.FileName, correction);
        }

        log.Loaded(loader.LoadedKeys, loader.ExpiredKeys, loader.EmptyKeys, time.GetElapsedTime(start).TotalSeconds);
        return loader;
    }

    private RdbLoader Read(bool replaces)
    {
        try
        {
            using var stream = DataFiles.OpenRead(settings.Path);
            var loader = new RdbLoader(stream, databases, state, storeSettings, rdbSettings) { ReplacesKeys = replaces };
            loader.LoadAll();
            return loader;
        }
        catch (RdbException exception)
        {
            throw new RdbException($"{settings.Path}: {exception.Reason}", exception.Offset) { IsUnsupported = exception.IsUnsupported };
        }
    }

    /// <summary>Returns the auxiliary fields for an RDB file, such as the version, creation time and memory usage.</summary>
    public IReadOnlyList<(string Name, string Value)> GetAuxiliaryFields(bool isAofBase) => RdbAuxiliaryFields.Create(state, isAofBase);

    private void LogAuxiliaryFields(IReadOnlyDictionary<string, string> fields)
    {
        if (fields.TryGetValue("redis-ver", out var version)
            && long.TryParse(fields.GetValueOrDefault("ctime"), out var createdAt)
            && long.TryParse(fields.GetValueOrDefault("used-mem"), out var bytes))
        {
            log.Loading(version, Math.Max(0, (state.Now / 1000) - createdAt), bytes / (1024.0 * 1024));
        }
    }
}
