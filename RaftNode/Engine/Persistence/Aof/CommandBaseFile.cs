using RaftNode.Persistence.Files;
using RaftNode.Persistence.Rdb;
using RaftNode.Persistence.Snapshots;
using RaftNode.Store.Keys;

namespace RaftNode.Persistence.Aof;

/// <summary>
/// A snapshot target that produces an AOF base file in command format. The snapshot is first written to a temporary RDB file and is
/// converted to commands once it is complete.
/// </summary>
/// <param name="target">The base file, which is disposed together with this instance.</param>
/// <param name="rdbPath">The path of the temporary RDB file.</param>
/// <param name="databases">The number of databases.</param>
/// <param name="storeSettings">The settings that control value encodings.</param>
/// <param name="rdbSettings">The settings that control whether the checksum is verified.</param>
internal sealed class CommandBaseFile(
    AtomicFile target, string rdbPath, int databases, StoreSettings storeSettings, RdbSettings rdbSettings) : ISnapshotTarget
{
    private const int BufferBytes = 64 * 1024;

    private readonly FileStream _rdb = DataFiles.CreateTemporary(rdbPath, BufferBytes);

    public Stream Stream => _rdb;

    public void Complete()
    {
        _rdb.Position = 0;
        try
        {
            RdbToAofConverter.Write(_rdb, target.Stream, databases, storeSettings, rdbSettings);
        }
        catch (RdbException exception)
        {
            throw new IOException($"The snapshot for the AOF base file is corrupt: {exception.Message}", exception);
        }

        target.Complete();
    }

    public void Commit() => target.Commit();

    public void Dispose()
    {
        _rdb.Dispose();
        target.Dispose();
    }
}
