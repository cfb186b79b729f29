using RaftNode.Raft.Wal.Disks;

namespace Simulation.Disks;

/// <summary>Represents an open file on a <see cref="FaultyDisk"/>.</summary>
internal sealed class FaultyFile(FaultyDisk disk, string name, FaultyInode file) : IDiskFile
{
    private readonly int _generation = disk.Generation;

    public long Length => file.Length;

    public int Read(Span<byte> bytes, long offset) => file.Read(bytes, offset);

    public void Write(ReadOnlySpan<byte> bytes, long offset)
    {
        Change();
        var growth = Math.Max(0, offset + bytes.Length - file.Length);
        var shortfall = growth - disk.ReserveSpace(growth);

        // If the disk is full, write only the bytes that fit.
        file.Write(bytes[..(int)Math.Max(0, bytes.Length - shortfall)], offset);
        if (shortfall > 0)
        {
            throw new DiskException("No space left on device", isFull: true);
        }
    }

    public void Truncate(long length)
    {
        Change();
        disk.ReleaseSpace(file.Length - length);
        file.Cut(length);
    }

    public void Sync()
    {
        Change();
        try
        {
            disk.BeginSync(name);
        }
        catch (DiskException)
        {
            file.DropPending();
            throw;
        }

        file.Sync();
    }

    public void Dispose()
    {
        // An in-memory file has no handle to close.
    }

    private void Change()
    {
        if (_generation != disk.Generation)
        {
            throw new InvalidOperationException($"{name} was modified by a process that has already exited.");
        }

        disk.Change();
    }
}
