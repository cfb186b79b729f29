using RaftNode.Persistence.Aof;
using RaftNode.Persistence.Snapshots;
using RaftNode.Server.Configuration;
using RaftNode.Server.Features.Persistence.Snapshots;

namespace RaftNode.Server.Features.Persistence.AppendOnly;

/// <summary>Writes the files of bases, as RDB or as requests.</summary>
internal sealed class BaseFiles(ServerConfiguration configuration, DatabaseFile data, TimeProvider time)
{
    private readonly AofSettings _settings = configuration.Aof;

    /// <summary>The auxiliary fields of a base, such as version, time and memory.</summary>
    public IEnumerable<(string Name, string Value)> Facts => data.Facts(isAofBase: true);

    public AofFile Next(AofManifest manifest) => manifest.NextBase(_settings.FileName, _settings.HasRdbBase);

    /// <summary>Opens the target of a snapshot that is to become a base. Any thread may call it.</summary>
    /// <exception cref="IOException">The base file cannot be written.</exception>
    public ISnapshotTarget Open(AofFolder folder, AofFile file)
    {
        var target = folder.CreateBase(file);
        try
        {
            if (file.IsRdb)
            {
                return target;
            }

            if (_settings.HasTimestamps)
            {
                target.Stream.Write(AofTimestamp.LineOf(time.GetUtcNow().ToUnixTimeSeconds()));
            }

            return new RequestBaseFile(
                target, folder.TemporaryPathOf(file), configuration.Server.Databases, configuration.Store, configuration.Rdb);
        }
        catch (IOException)
        {
            target.Dispose();
            throw;
        }
    }

    /// <summary>Writes a base while nothing else is done.</summary>
    /// <exception cref="IOException">The base file cannot be written.</exception>
    public void Write(AofFolder folder, AofFile file)
    {
        using var target = Open(folder, file);
        data.Write(target.Stream, isAofBase: true);
        target.Complete();
        target.Commit();
    }
}
