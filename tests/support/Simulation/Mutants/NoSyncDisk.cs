using RaftNode.Raft.Wal.Disks;

namespace Simulation.Mutants;

/// <summary>A faulty disk on which syncing a file does nothing.</summary>
internal sealed class NoSyncDisk(IDisk disk) : IDisk
{
    public IReadOnlyList<string> List() => disk.List();

    public IDiskFile Open(string name) => new NoSyncFile(disk.Open(name));

    public IDiskFile Create(string name) => new NoSyncFile(disk.Create(name));

    public void Rename(string name, string to) => disk.Rename(name, to);

    public void Delete(string name) => disk.Delete(name);

    public void SyncDirectory() => disk.SyncDirectory();

    private sealed class NoSyncFile(IDiskFile file) : IDiskFile
    {
        public long Length => file.Length;

        public int Read(Span<byte> bytes, long offset) => file.Read(bytes, offset);

        public void Write(ReadOnlySpan<byte> bytes, long offset) => file.Write(bytes, offset);

        public void Truncate(long length) => file.Truncate(length);

        public void Sync()
        {
            // This is the injected bug: the file is never synced.
        }

        public void Dispose() => file.Dispose();
    }
}
