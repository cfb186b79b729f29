using RaftNode.Acl;
using RaftNode.Server.Configuration;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Acl;

/// <summary>The fields that are compared to group similar denials into one ACL LOG entry.</summary>
internal sealed record DenialKind(string Reason, string Context, string Object, string User);

/// <summary>Represents an ACL LOG entry. The time and the client are those of the most recent denial in the entry.</summary>
internal sealed record DenialEntry(DenialKind Kind, long Count, long Time, string Client);

/// <summary>Stores the most recent ACL denials for the ACL LOG command.</summary>
internal sealed class DenialLog(UserSettings settings, StoreState state)
{
    /// <summary>
    /// The time window, in milliseconds, in which identical denials are merged into one entry. Redis uses the same value.
    /// </summary>
    private const long GroupingMilliseconds = 60_000;

    /// <summary>
    /// The number of recent entries that are searched for a matching denial. The limit keeps rejections fast when the log is long.
    /// </summary>
    private const int MaxComparedEntries = 10;

    /// <summary>
    /// The maximum length of a logged name, in bytes. Longer names are truncated so that an unauthorized client can't exhaust memory.
    /// </summary>
    private const int MaxNameBytes = 4096;

    private readonly LinkedList<DenialEntry> _entries = [];

    /// <summary>Gets or sets the function that formats a client as a CLIENT LIST line.</summary>
    public Func<Session, string> Describe { get; set; } = ClientFormatter.Describe;

    /// <summary>Gets the log entries, most recent first.</summary>
    public IEnumerable<DenialEntry> Entries => _entries;

    /// <summary>
    /// Records a denial. If <paramref name="context"/> is null, the context is <c>multi</c> inside a transaction and <c>toplevel</c>
    /// otherwise.
    /// </summary>
    public void Add(Session session, string reason, ReadOnlySpan<byte> denied, ReadOnlySpan<byte> user, string? context = null)
    {
        var kind = new DenialKind(
            reason, context ?? (session.Transaction is null ? "toplevel" : "multi"), Truncate(denied), Truncate(user));
        var existing = _entries.Take(MaxComparedEntries)
            .FirstOrDefault(entry => entry.Kind == kind && state.Now - entry.Time <= GroupingMilliseconds);
        if (existing is not null)
        {
            _entries.Remove(existing);
        }

        _entries.AddFirst(new DenialEntry(kind, (existing?.Count ?? 0) + 1, state.Now, Describe(session)));
        while (_entries.Count > settings.MaxLogEntries)
        {
            _entries.RemoveLast();
        }
    }

    public void Clear() => _entries.Clear();

    private static string Truncate(ReadOnlySpan<byte> name) => AclText.Decode(name[..Math.Min(name.Length, MaxNameBytes)]);
}
