using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;

namespace RaftNode.Raft.Wal.Terms;

/// <summary>Stores the hard state and the sync marker, which records how much of the WAL is known to be durable.</summary>
/// <remarks>
/// <para>The hard state is stored in two pages. An update writes and syncs one page, and then writes the other page without syncing. At
/// least one valid copy is therefore always on disk, and once both are written, a single corrupt page can't undo a vote.</para>
/// <para>Sync markers alternate between two more pages and aren't synced themselves. Losing a marker in a power failure only reduces the
/// ability to detect data loss. Each page occupies its own disk sector, so a torn write can't corrupt another page.</para>
/// </remarks>
internal sealed class TermFile : IDisposable
{
    public const string Name = "term";

    /// <summary>The page size in bytes, chosen to match the largest common disk sector size.</summary>
    private const int PageBytes = 4096;

    private const int HardStatePage = 0;
    private const int MarkPage = 2;
    private const int Pages = 4;

    /// <summary>The file number used to seed this file's checksums. Segment numbers start at 1, so the seed is unique.</summary>
    private const ulong FileNumber = 0;

    private readonly IDiskFile _file;
    private readonly uint _seed;
    private long _generation;
    private int _page = HardStatePage;
    private long _markGeneration;

    private TermFile(IDiskFile file, LogIdentity identity)
    {
        _file = file;
        _seed = identity.Seed(FileNumber);
    }

    /// <summary>Gets the persisted hard state.</summary>
    public HardState HardState { get; private set; }

    /// <summary>Gets the most recent sync marker.</summary>
    public SyncMarker Mark { get; private set; }

    /// <summary>Creates the term file for a new node. The caller must sync the directory.</summary>
    public static void Create(IDisk disk, LogIdentity identity)
    {
        using var file = disk.Create(Name);
        file.Write(new byte[PageBytes * Pages], 0);
        new TermFile(file, identity).WriteAllPages(default, default);
    }

    /// <summary>Opens the term file and reads the hard state and the sync marker.</summary>
    /// <exception cref="LogException">The file is missing or corrupt, so the node's vote is unknown.</exception>
    public static TermFile Open(IDisk disk, LogIdentity identity)
    {
        if (!disk.List().Contains(Name))
        {
            throw CreateLostStateError("is missing");
        }

        var file = new TermFile(disk.Open(Name), identity);
        try
        {
            file.Read();
            file.Resync();
            return file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Writes the hard state and waits until it is durable.</summary>
    public void Write(HardState state)
    {
        _generation++;
        _page = OtherPage;
        WriteHardState(_page, state);
        _file.Sync();
        HardState = state;
        WriteHardState(OtherPage, state);
        WriteMark(Mark);
    }

    /// <summary>Writes a sync marker without waiting for it to become durable.</summary>
    public void WriteMarker(SyncMarker mark) => WriteMark(mark);

    /// <summary>Writes both copies of the hard state and of the sync marker, and waits until they are durable.</summary>
    public void WriteAllPages(HardState state, SyncMarker mark)
    {
        Write(state);
        WriteMark(mark);
        WriteMark(mark);
        _file.Sync();
    }

    public void Dispose() => _file.Dispose();

    private int OtherPage => _page == HardStatePage ? HardStatePage + 1 : HardStatePage;

    private static LogException CreateLostStateError(string detail) => new(
        $"The file '{Name}' {detail}, so this node's term and vote are unknown. "
        + "Remove the node from the Raft group, delete its directory, and join as a new node.");

    private void Read()
    {
        var one = ReadPage(HardStatePage);
        var other = ReadPage(HardStatePage + 1);
        var hardState = Newest(one, other) ?? throw CreateLostStateError("is corrupt");
        var mark = Newest(ReadPage(MarkPage), ReadPage(MarkPage + 1)) ?? default;
        if (mark.First > hardState.Generation)
        {
            throw CreateLostStateError("is corrupt and contains only an outdated state");
        }

        _page = hardState == one ? HardStatePage : HardStatePage + 1;
        _generation = hardState.Generation;
        HardState = new HardState(hardState.First, (ulong)hardState.Second, new LogPosition(hardState.Third, hardState.Fourth));
        _markGeneration = mark.Generation;
        Mark = new SyncMarker(mark.Second, new LogPosition(mark.Third, mark.Fourth));
    }

    private static TermPage? Newest(TermPage? one, TermPage? other) =>
        other is null || one?.Generation >= other.Value.Generation ? one : other;

    /// <summary>
    /// Rewrites and syncs the hard state that was just read, because a failed fsync may have left it only in the page cache. This must
    /// happen before the other copy is overwritten.
    /// </summary>
    private void Resync()
    {
        WriteHardState(_page, HardState);
        _file.Sync();
    }

    private TermPage? ReadPage(int page)
    {
        Span<byte> bytes = stackalloc byte[TermPage.Length];
        var count = _file.Read(bytes, page * (long)PageBytes);
        var read = TermPage.Read(bytes[..count], _seed);
        return read is { Version: not LogFormat.Version } ? throw LogFormat.UnknownVersion(Name, $"{read.Value.Version}") : read;
    }

    private void WriteHardState(int page, HardState state) =>
        WritePage(page, new TermPage(_generation, state.Term, (long)state.Vote, state.RepairTarget.Term, state.RepairTarget.Index));

    private void WriteMark(SyncMarker mark)
    {
        _markGeneration++;
        WritePage(
            MarkPage + (int)(_markGeneration % 2), new TermPage(_markGeneration, _generation, mark.Batch, mark.Last.Term, mark.Last.Index));
        Mark = mark;
    }

    private void WritePage(int page, TermPage content)
    {
        Span<byte> bytes = stackalloc byte[TermPage.Length];
        content.Write(bytes, _seed);
        _file.Write(bytes, page * (long)PageBytes);
    }
}
