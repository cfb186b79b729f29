using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;

namespace RaftNode.Raft.Wal.Terms;

/// <summary>Keeps the hard state (term, vote, and the position to reach) and the mark of the synced end of the log.</summary>
/// <remarks>
/// <para>
/// A hard state is written to the one of two pages that has the older one, and synced; then to the other one too, without a wait. So at any
/// moment one page is whole that is on the disk, and once all is written no single damage takes a vote back.
/// </para>
/// <para>
/// Marks are written to two further pages by turns, each after what it tells has come to the disk, and are not waited for: a loss of power
/// may take the last ones, and with them nothing but the proof of a damage that comes with it. Each page is a sector of its own, so that a
/// write that is torn damages no other.
/// </para>
/// </remarks>
internal sealed class TermFile : IDisposable
{
    public const string Name = "term";

    /// <summary>The largest sector that disks write as one.</summary>
    private const int PageBytes = 4096;

    private const int HardStatePage = 0;
    private const int MarkPage = 2;
    private const int Pages = 4;

    /// <summary>The number that seeds this file's checksums. No segment has this number.</summary>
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

    /// <summary>The hard state that is on the disk.</summary>
    public HardState HardState { get; private set; }

    /// <summary>The last that was marked.</summary>
    public DurableMark Mark { get; private set; }

    /// <summary>Makes the file of a new member. Its name is not synced.</summary>
    public static void Create(IDisk disk, LogIdentity identity)
    {
        using var file = disk.Create(Name);
        file.Write(new byte[PageBytes * Pages], 0);
        new TermFile(file, identity).Settle(default, default);
    }

    /// <summary>Reads what the file has.</summary>
    /// <exception cref="LogException">The file is missing or its content is lost, so the member does not know its vote.</exception>
    public static TermFile Open(IDisk disk, LogIdentity identity)
    {
        if (!disk.List().Contains(Name))
        {
            throw Lost("is not there");
        }

        var file = new TermFile(disk.Open(Name), identity);
        try
        {
            file.Read();
            file.Secure();
            return file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Returns when a hard state is on the disk.</summary>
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

    /// <summary>Records the synced end of the log.</summary>
    public void Note(DurableMark mark) => WriteMark(mark);

    /// <summary>Brings all pages to the same state, and returns when they are on the disk.</summary>
    public void Settle(HardState state, DurableMark mark)
    {
        Write(state);
        WriteMark(mark);
        WriteMark(mark);
        _file.Sync();
    }

    public void Dispose() => _file.Dispose();

    private int OtherPage => _page == HardStatePage ? HardStatePage + 1 : HardStatePage;

    private static LogException Lost(string what) => new(
        $"The file {Name} {what}, so this member's vote and promises are unknown. "
        + "Remove it from the cluster, remove its folder, and join as a new member.");

    private void Read()
    {
        var one = ReadPage(HardStatePage);
        var other = ReadPage(HardStatePage + 1);
        var hardState = Newest(one, other) ?? throw Lost("is damaged");
        var mark = Newest(ReadPage(MarkPage), ReadPage(MarkPage + 1)) ?? default;
        if (mark.First > hardState.Generation)
        {
            throw Lost("is damaged, and has only an older state");
        }

        _page = hardState == one ? HardStatePage : HardStatePage + 1;
        _generation = hardState.Generation;
        HardState = new HardState(hardState.First, (ulong)hardState.Second, new LogPosition(hardState.Third, hardState.Fourth));
        _markGeneration = mark.Generation;
        Mark = new DurableMark(mark.Second, new LogPosition(mark.Third, mark.Fourth));
    }

    private static TermPage? Newest(TermPage? one, TermPage? other) =>
        other is null || one?.Generation >= other.Value.Generation ? one : other;

    /// <summary>
    /// Rewrites the hard state after it was read, since a failed sync may have left it in the page cache only. Only then may the other page
    /// be overwritten.
    /// </summary>
    private void Secure()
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
        WritePage(page, new TermPage(_generation, state.Term, (long)state.Vote, state.MustReach.Term, state.MustReach.Index));

    private void WriteMark(DurableMark mark)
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
