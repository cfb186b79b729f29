using RaftNode.Persistence.Aof;
using RaftNode.Persistence.Snapshots;
using RaftNode.Server.Configuration;
using RaftNode.Server.Features.Persistence.Snapshots;

namespace RaftNode.Server.Features.Persistence.AppendOnly;

/// <summary>Writes AOF base files, either in RDB format or as commands.</summary>
internal sealed class AofBaseWriter(ServerConfiguration configuration, DatabaseFile data, TimeProvider time)
{
    private readonly AofSettings _settings = configuration.Aof;

    /// <summary>Gets the auxiliary RDB fields for a base file, such as the version, creation time and memory usage.</summary>
    public IEnumerable<(string Name, string Value)> AuxiliaryFields => data.GetAuxiliaryFields(isAofBase: true);

    public AofFile Next(AofManifest manifest) => manifest.NextBase(_settings.FileName, _settings.HasRdbBase);

    /// <summary>Opens the output for a snapshot that will become an AOF base file. This method can be called from any thread.</summary>
    /// <exception cref="IOException">The base file can't be written.</exception>
    public ISnapshotTarget Open(AofDirectory directory, AofFile file)
    {
        var target = directory.CreateBase(file);
        try
        {
            if (file.IsRdb)
            {
                return target;
            }

            if (_settings.HasTimestamps)
            {
                target.Stream.Write(AofTimestamp.FormatLine(time.GetUtcNow().ToUnixTimeSeconds()));
            }

            return new CommandBaseFile(
                target, directory.GetTemporaryPath(file), configuration.Server.Databases, configuration.Store, configuration.Rdb);
        }
        catch (IOException)
        {
            target.Dispose();
            throw;
        }
    }

    /// <summary>Writes a base file synchronously, blocking the server until it is complete.</summary>
    /// <exception cref="IOException">The base file can't be written.</exception>
    public void Write(AofDirectory directory, AofFile file)
    {
        using var target = Open(directory, file);
        data.Write(target.Stream, isAofBase: true);
        target.Complete();
        target.Commit();
    }
}
