using System.Runtime.InteropServices;

namespace Simulation.Disks;

/// <summary>Holds both the durable contents of a simulated file and its contents in the OS page cache.</summary>
internal sealed class FaultyInode
{
    /// <summary>The sector size in bytes. Sector writes are usually atomic.</summary>
    private const int SectorBytes = 512;

    private readonly List<(long Offset, byte[]? Bytes)> _pending = [];
    private readonly Lock _lock = new();
    private List<byte> _durable = [];
    private List<byte> _current = [];

    /// <summary>Gets a copy of the file's current contents, including unsynced writes.</summary>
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

    /// <summary>Makes the writes since the last sync durable. Writes dropped by an earlier failed sync aren't retried.</summary>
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

    /// <summary>Makes the file's entire current contents durable.</summary>
    public void Flush()
    {
        lock (_lock)
        {
            _durable = [.. _current];
            _pending.Clear();
        }
    }

    /// <summary>Simulates a failed fsync. The OS keeps the unwritten pages in its cache but marks them as clean.</summary>
    public void DropPending() => _pending.Clear();

    public void Corrupt(byte[] bytes)
    {
        (_durable, _current) = ([.. bytes], [.. bytes]);
        _pending.Clear();
    }

    public void CutPower(Random random, double survivalRate)
    {
        foreach (var (offset, bytes) in _pending)
        {
            if (bytes is null)
            {
                _durable = random.NextDouble() < survivalRate ? _durable[..(int)Math.Min(offset, _durable.Count)] : _durable;
                continue;
            }

            for (var start = 0L; start < bytes.Length;)
            {
                var length = Math.Min(SectorBytes - ((offset + start) % SectorBytes), bytes.Length - start);
                if (random.NextDouble() < survivalRate)
                {
                    // Occasionally simulate a torn write, in which the end of the sector is missing.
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
