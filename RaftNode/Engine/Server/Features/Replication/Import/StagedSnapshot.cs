using RaftNode.Persistence.Files;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Replication.Import;

/// <summary>A master's snapshot, converted to a temporary file of commands.</summary>
/// <remarks>
/// The conversion runs on a background thread so that a large key doesn't delay heartbeats. It also validates the whole snapshot before the
/// group discards its existing data.
/// </remarks>
internal sealed class StagedSnapshot : IDisposable
{
    /// <summary>The size of the file buffer, in bytes. It holds several batches to reduce the number of system calls.</summary>
    private const int BufferBytes = 64 * 1024;

    private readonly CancellationTokenSource _cancellation = new();
    private readonly FileStream _file;
    private readonly BinaryReader _reader;
    private readonly Task<IReadOnlyDictionary<string, string>> _writing;
    private byte[] _batch = new byte[BufferBytes];
    private long _length;

    /// <summary>Creates the temporary file and starts the conversion in the background.</summary>
    /// <exception cref="IOException">The file can't be created.</exception>
    public StagedSnapshot(Stream snapshot, ServerConfiguration configuration)
    {
        // If the process is killed, the server deletes leftover files with this name pattern at the next startup.
        var name = $"temp-{Environment.ProcessId}-{Guid.NewGuid():N}.rdb";
        _file = DataFiles.CreateTemporary(Path.Combine(configuration.Snapshots.DirectoryPath, name), BufferBytes);
        _reader = new BinaryReader(_file);
        var requests = new SnapshotConverter(new BinaryWriter(_file), configuration, _cancellation.Token);
        _writing = Task.Factory.StartNew(
            () => Write(requests, snapshot), _cancellation.Token, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    public bool IsWritten => _writing.IsCompleted;

    /// <summary>Gets the fraction of the file that has been read, from 0 to 1.</summary>
    public double Progress { get; private set; }

    /// <summary>Returns the result of <see cref="SnapshotConverter.Convert"/>, or rethrows its exception.</summary>
    public IReadOnlyDictionary<string, string> EndWriting() => _writing.GetAwaiter().GetResult();

    /// <summary>Reads the command batches from the file. Each batch is valid only until the next one is read.</summary>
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

    /// <summary>Cancels the conversion and deletes the file in the background once the conversion has stopped.</summary>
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

    private IReadOnlyDictionary<string, string> Write(SnapshotConverter requests, Stream snapshot)
    {
        var auxiliary = requests.Convert(snapshot);
        _length = _file.Position;
        _file.Position = 0;
        return auxiliary;
    }
}
