using System.Runtime.InteropServices;

namespace Simulation.Disks;

/// <summary>The content of a file: on the disk, and as the system sees it.</summary>
internal sealed class FaultyInode
{
    /// <summary>A disk writes as many bytes as one, mostly.</summary>
    private const int SectorBytes = 512;

    private readonly List<(long Offset, byte[]? Bytes)> _pending = [];
    private readonly Lock _lock = new();
    private List<byte> _durable = [];
    private List<byte> _current = [];

    /// <summary>A copy of the content as the system sees it.</summary>
    public byte[] Current
    {
        get
        {
            lock (_lock)
            {
                return [.. _current];
            }
        }
    }

    public long Length => _current.Count;

    public int Read(Span<byte> bytes, long offset)
    {
        lock (_lock)
        {
            var count = (int)Math.Clamp(_current.Count - offset, 0, bytes.Length);
            CollectionsMarshal.AsSpan(_current).Slice((int)Math.Min(offset, _current.Count), count).CopyTo(bytes);
            return count;
        }
    }

    public void Write(ReadOnlySpan<byte> bytes, long offset)
    {
        lock (_lock)
        {
            _pending.Add((offset, bytes.ToArray()));
            Put(_current, offset, bytes);
        }
    }

    public void Cut(long length)
    {
        lock (_lock)
        {
            _pending.Add((length, null));
            _current = _current[..(int)length];
        }
    }

    /// <summary>Brings to the disk what was written since the last sync, and not what an earlier one failed to bring there.</summary>
    public void Sync()
    {
        lock (_lock)
        {
            foreach (var (offset, bytes) in _pending)
            {
                Put(_durable, offset, bytes);
                _durable = bytes is null ? _durable[..(int)offset] : _durable;
            }

            _pending.Clear();
        }
    }

    /// <summary>All that the system has comes to the disk.</summary>
    public void Settle()
    {
        lock (_lock)
        {
            _durable = [.. _current];
            _pending.Clear();
        }
    }

    /// <summary>A sync failed: the system keeps what it could not write in its memory and takes it for written.</summary>
    public void Forget() => _pending.Clear();

    public void Decay(byte[] bytes)
    {
        (_durable, _current) = ([.. bytes], [.. bytes]);
        _pending.Clear();
    }

    public void CutPower(Random random, double share)
    {
        foreach (var (offset, bytes) in _pending)
        {
            if (bytes is null)
            {
                _durable = random.NextDouble() < share ? _durable[..(int)Math.Min(offset, _durable.Count)] : _durable;
                continue;
            }

            for (var start = 0L; start < bytes.Length;)
            {
                var length = Math.Min(SectorBytes - ((offset + start) % SectorBytes), bytes.Length - start);
                if (random.NextDouble() < share)
                {
                    // Some are torn: the end of what was to be written is not there.
                    var count = random.Next(20) == 0 ? random.Next((int)length) : (int)length;
                    Put(_durable, offset + start, bytes.AsSpan((int)start, count));
                }

                start += length;
            }
        }

        _pending.Clear();
        _current = [.. _durable];
    }

    private static void Put(List<byte> content, long offset, ReadOnlySpan<byte> bytes)
    {
        content.AddRange(new byte[Math.Max(0, offset + bytes.Length - content.Count)]);
        bytes.CopyTo(CollectionsMarshal.AsSpan(content)[(int)offset..]);
    }
}
