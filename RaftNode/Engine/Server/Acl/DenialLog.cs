using RaftNode.Acl;
using RaftNode.Server.Configuration;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Acl;

/// <summary>The fields that make denials count as the same.</summary>
internal sealed record DenialKind(string Reason, string Context, string Object, string User);

/// <summary>An entry of ACL LOG, with the time and the client of its latest denial.</summary>
internal sealed record DenialEntry(DenialKind Kind, long Count, long Time, string Client);

/// <summary>The latest denials, for ACL LOG.</summary>
internal sealed class DenialLog(UserSettings settings, StoreState state)
{
    /// <summary>The time within which the same denials are one entry, as in Redis.</summary>
    private const long GroupingMilliseconds = 60_000;

    /// <summary>The latest entries that a denial is compared with, so that a long log does not slow refusals down.</summary>
    private const int ComparedEntries = 10;

    /// <summary>Longer names are cut, so that a client without rights cannot fill the memory.</summary>
    private const int MaxNameBytes = 4096;

    private readonly LinkedList<DenialEntry> _entries = [];

    /// <summary>Returns a client's line of CLIENT LIST.</summary>
    public Func<Session, string> Describe { get; set; } = ClientText.NameOf;

    /// <summary>The latest entry comes first.</summary>
    public IEnumerable<DenialEntry> Entries => _entries;

    /// <summary>Adds an entry. Without a context, the client's own state gives one.</summary>
    public void Add(Session session, string reason, ReadOnlySpan<byte> denied, ReadOnlySpan<byte> user, string? context = null)
    {
        var kind = new DenialKind(reason, context ?? (session.Transaction is null ? "toplevel" : "multi"), Cut(denied), Cut(user));
        var same = _entries.Take(ComparedEntries).FirstOrDefault(one => one.Kind == kind && state.Now - one.Time <= GroupingMilliseconds);
        if (same is not null)
        {
            _entries.Remove(same);
        }

        _entries.AddFirst(new DenialEntry(kind, (same?.Count ?? 0) + 1, state.Now, Describe(session)));
        while (_entries.Count > settings.MaxLogEntries)
        {
            _entries.RemoveLast();
        }
    }

    public void Clear() => _entries.Clear();

    private static string Cut(ReadOnlySpan<byte> name) => AclText.Decode(name[..Math.Min(name.Length, MaxNameBytes)]);
}
