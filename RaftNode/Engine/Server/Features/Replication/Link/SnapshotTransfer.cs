using System.Globalization;
using System.Text;
using RaftNode.Server.Features.Replication.Shared;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>
/// Copies a snapshot received from the master to a stream. The snapshot is either prefixed with its length or delimited by an EOF marker.
/// </summary>
internal sealed class SnapshotTransfer(Stream file, ReplicationPosition position)
{
    private const string MarkPrefix = "$EOF:";
    private const int MarkBytes = 40;

    private byte[]? _mark;

    public Stream File => file;

    public ReplicationPosition Position => position;

    /// <summary>Gets the snapshot length announced by the master, in bytes, or -1 if it is unknown.</summary>
    public long TotalBytes { get; private set; } = -1;

    public long ReadBytes { get; private set; }

    /// <summary>Copies the available snapshot bytes, and returns whether the snapshot is complete.</summary>
    /// <exception cref="IOException">The master sent something other than a snapshot, or the stream can't be written.</exception>
    public bool TryComplete(MasterInput input)
    {
        if (_mark is null && TotalBytes < 0 && !TryBegin(input.ReadLine()))
        {
            return false;
        }

        if (_mark is null)
        {
            Copy(input, (int)Math.Min(input.Unread.Count, TotalBytes - ReadBytes));
            return ReadBytes == TotalBytes;
        }

        // Hold back the last bytes, because they may be the start of the EOF marker.
        var end = input.Unread.AsSpan().IndexOf(_mark);
        Copy(input, end >= 0 ? end : Math.Max(0, input.Unread.Count - MarkBytes));
        input.Drop(end >= 0 ? MarkBytes : 0);
        return end >= 0;
    }

    private bool TryBegin(string? line)
    {
        if (line?.Length == MarkPrefix.Length + MarkBytes && line.StartsWith(MarkPrefix, StringComparison.Ordinal))
        {
            _mark = Encoding.ASCII.GetBytes(line[MarkPrefix.Length..]);
        }
        else if (line is not null)
        {
            TotalBytes = line[0] == '$' && long.TryParse(line.AsSpan(1), NumberStyles.None, CultureInfo.InvariantCulture, out var length)
                ? length
                : throw new IOException($"expected a snapshot, but the master sent: {line}");
        }

        return line is not null;
    }

    private void Copy(MasterInput input, int count)
    {
        file.Write(input.Unread.AsSpan(0, count));
        input.Drop(count);
        ReadBytes += count;
    }
}
