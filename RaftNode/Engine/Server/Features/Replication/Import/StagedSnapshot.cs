using RaftNode.Persistence.Files;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Replication.Import;

/// <summary>
/// A master's snapshot as a temporary file of requests. Another thread writes it, so a large key does not hold up heartbeats. The whole
/// snapshot is checked that way before the group gives up its data.
/// </summary>
internal sealed class StagedSnapshot : IDisposable
{
    /// <summary>Several batches for each call of the system.</summary>
    private const int BufferBytes = 64 * 1024;

    private readonly CancellationTokenSource _cancellation = new();
    private readonly FileStream _file;
    private readonly BinaryReader _reader;
    private readonly Task<IReadOnlyDictionary<string, string>> _writing;
    private byte[] _batch = new byte[BufferBytes];
    private long _length;

    /// <summary>Begins to write the file.</summary>
    /// <exception cref="IOException">The file cannot be made.</exception>
    public StagedSnapshot(Stream snapshot, ServerConfiguration configuration)
    {
        // A start removes files of this name that a killed server has left.
        var name = $"temp-{Environment.ProcessId}-{Guid.NewGuid():N}.rdb";
        _file = DataFiles.CreateTemporary(Path.Combine(configuration.Snapshots.Folder, name), BufferBytes);
        _reader = new BinaryReader(_file);
        var requests = new SnapshotRequests(new BinaryWriter(_file), configuration, _cancellation.Token);
        _writing = Task.Factory.StartNew(
            () => Write(requests, snapshot), _cancellation.Token, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    public bool IsWritten => _writing.IsCompleted;

    /// <summary>The part that was read, from 0 to 1.</summary>
    public double Progress { get; private set; }

    /// <summary>Returns the outcome of <see cref="SnapshotRequests.Convert"/>, or throws its error.</summary>
    public IReadOnlyDictionary<string, string> EndWriting() => _writing.GetAwaiter().GetResult();

    /// <summary>Reads the batches. Each is valid until the next one is read.</summary>
    public IEnumerable<ArraySegment<byte>> Read()
    {
        while (_file.Position < _length)
        {
            var count = _reader.ReadInt32();
            _batch = count > _batch.Length ? new byte[count] : _batch;
            _file.ReadExactly(_batch, 0, count);
            Progress = (double)_file.Position / _length;
            yield return new ArraySegment<byte>(_batch, 0, count);
        }
    }

    /// <summary>Removes the file on another thread, once the writing has stopped.</summary>
    public void Dispose()
    {
        _cancellation.Cancel();
        _ = _writing.ContinueWith(
            _ =>
            {
                _cancellation.Dispose();
                _reader.Dispose();
                _file.Dispose();
            },
            TaskScheduler.Default);
    }

    private IReadOnlyDictionary<string, string> Write(SnapshotRequests requests, Stream snapshot)
    {
        var auxiliary = requests.Convert(snapshot);
        _length = _file.Position;
        _file.Position = 0;
        return auxiliary;
    }
}
