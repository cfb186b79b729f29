using System.Security.Cryptography;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>
/// Tracks the replication ID, offset and backlog of the current dataset. Two servers with the same ID and offset have the same data, so a
/// reconnecting replica needs only the bytes after its offset. See
/// https://redis.io/docs/latest/operate/oss_and_stack/management/replication/
/// </summary>
internal sealed class ReplicationHistory
{
    private const int IdDigits = 40;

    private static readonly string NoId = new('0', IdDigits);

    private long _offsetWithoutBacklog;

    public string Id { get; private set; } = NewId();

    /// <summary>Gets the previous replication ID, which is valid for offsets before <see cref="PreviousOffset"/>.</summary>
    public string PreviousId { get; private set; } = NoId;

    /// <summary>
    /// Gets the first offset that isn't covered by <see cref="PreviousId"/>, or -1 if there is no previous ID. The offset is one-based, as
    /// in PSYNC.
    /// </summary>
    public long PreviousOffset { get; private set; } = -1;

    /// <summary>Gets the current replication offset, which is the total length of the stream in bytes.</summary>
    public long Offset => Backlog?.End ?? _offsetWithoutBacklog;

    /// <summary>
    /// Gets or sets whether this server relays its master's replication stream verbatim instead of adding its own writes.
    /// </summary>
    public bool IsRelaying
    {
        get;
        set
        {
            field = value;
            Changed();
        }
    }

    /// <summary>Gets the replication backlog, or null if writes aren't being recorded.</summary>
    public Backlog? Backlog { get; private set; }

    /// <summary>Gets whether writes are being recorded, so that the replication ID and offset identify the current data.</summary>
    public bool HasBacklog => Backlog is not null;

    /// <summary>Gets or sets a callback that is invoked when the replication ID, the backlog or the source of the stream changes.</summary>
    public Action Changed { get; set; } = static () => { };

    public static string NewId() => RandomNumberGenerator.GetHexString(IdDigits, lowercase: true);

    /// <summary>Starts recording a new, unrelated replication history, such as after a full resynchronization.</summary>
    public void Reset(string id, long offset) => Replace(id, new Backlog(offset));

    /// <summary>
    /// Generates a new replication ID, which forces all replicas to do a full resynchronization. This doesn't start or stop recording.
    /// </summary>
    public void ChangeId() => Replace(NewId(), HasBacklog ? new Backlog(Offset) : null);

    /// <summary>
    /// Stops recording and frees the backlog, which forces all replicas to do a full resynchronization. This is required when data changes
    /// outside the replication stream.
    /// </summary>
    public void Discard()
    {
        _offsetWithoutBacklog = Offset;
        Replace(NewId(), backlog: null);
    }

    /// <summary>Switches to a new replication ID and keeps the current one as the previous ID, such as after a promotion.</summary>
    public void Shift(string id)
    {
        (PreviousId, PreviousOffset, Id) = (Id, Offset + 1, id);
        Changed();
    }

    /// <summary>Adds complete, already applied commands or transactions to the backlog.</summary>
    public void Append(ReadOnlySpan<byte> bytes) => Backlog?.Append(bytes);

    /// <summary>
    /// Returns whether a replica with the given replication ID and offset can do a partial resynchronization from the backlog.
    /// </summary>
    public bool CanContinue(string id, long offset) =>
        Backlog is { } backlog && offset >= backlog.Start && offset <= backlog.End
        && (id.Equals(Id, StringComparison.OrdinalIgnoreCase)
            || (id.Equals(PreviousId, StringComparison.OrdinalIgnoreCase) && offset < PreviousOffset));

    private void Replace(string id, Backlog? backlog)
    {
        (Id, PreviousId, PreviousOffset, Backlog) = (id, NoId, -1, backlog);
        Changed();
    }
}
