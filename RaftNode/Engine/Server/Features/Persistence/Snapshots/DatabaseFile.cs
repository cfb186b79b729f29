using Microsoft.Extensions.Logging;
using RaftNode.Persistence.Files;
using RaftNode.Persistence.Rdb;
using RaftNode.Persistence.Snapshots;
using RaftNode.Server.Configuration;
using RaftNode.Server.Data;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Persistence.Snapshots;

/// <summary>The file that has all data as it was at some moment (<c>dump.rdb</c>).</summary>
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

    /// <summary>Writes all data while nothing else is done.</summary>
    /// <exception cref="IOException">A write or sync failed. The previous file stays, unless only the folder's sync failed.</exception>
    public void Save()
    {
        using var file = new AtomicFile(settings.Path, TemporaryFiles.Name);
        Write(file.Stream, isAofBase: false);
        file.Commit();
    }

    /// <summary>Writes all data to a stream while nothing else is done.</summary>
    /// <param name="target">Takes the data.</param>
    /// <param name="isAofBase">Whether the data is the base of an append-only log.</param>
    /// <exception cref="IOException">The stream cannot be written.</exception>
    public void Write(Stream target, bool isAofBase) =>
        RdbSaver.Save(target, databases, state, rdbSettings, Facts(isAofBase));

    /// <summary>Opens the target of a snapshot that becomes the file when it is whole.</summary>
    /// <exception cref="IOException">The temporary file cannot be written in the snapshot's folder.</exception>
    public ISnapshotTarget OpenInBackground() =>
        new AtomicFile(settings.Path, TemporaryFiles.NameOf(Interlocked.Increment(ref _backgroundFiles)));

    /// <summary>Reads the file; answers null when there is none.</summary>
    /// <param name="replaces">Whether keys may be there already, and what the file has takes their place.</param>
    /// <exception cref="RdbException">The snapshot file is damaged; the databases are empty.</exception>
    /// <exception cref="IOException">The snapshot file cannot be read.</exception>
    public RdbLoader? Load(bool replaces)
    {
        if (!File.Exists(settings.Path))
        {
            return null;
        }

        var start = time.GetTimestamp();
        var loader = Read(replaces);
        LogFacts(loader.Auxiliary);
        foreach (var adaptation in loader.Adaptations)
        {
            log.DataAdapted(settings.FileName, adaptation);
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
        catch (RdbException problem)
        {
            throw new RdbException($"{settings.Path}: {problem.Problem}", problem.Offset) { IsUnsupported = problem.IsUnsupported };
        }
    }

    /// <summary>Returns the auxiliary fields of an RDB file, such as version, time and memory.</summary>
    public IReadOnlyList<(string Name, string Value)> Facts(bool isAofBase) => RdbAuxiliaryFields.Of(state, isAofBase);

    private void LogFacts(IReadOnlyDictionary<string, string> facts)
    {
        if (facts.TryGetValue("redis-ver", out var version)
            && long.TryParse(facts.GetValueOrDefault("ctime"), out var createdAt)
            && long.TryParse(facts.GetValueOrDefault("used-mem"), out var bytes))
        {
            log.Loading(version, Math.Max(0, (state.Now / 1000) - createdAt), bytes / (1024.0 * 1024));
        }
    }
}
