using System.Security.Cryptography;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>
/// The replication stream that has led to the present data. Two servers with the same id and offset have the same data, so a replica that
/// returns needs only the bytes after its offset. https://redis.io/docs/latest/operate/oss_and_stack/management/replication/
/// </summary>
internal sealed class ReplicationHistory
{
    private const int IdDigits = 40;

    private static readonly string NoId = new('0', IdDigits);

    private long _offsetWithoutBacklog;

    public string Id { get; private set; } = NewId();

    /// <summary>The id that the stream had before <see cref="FormerOffset"/>.</summary>
    public string FormerId { get; private set; } = NoId;

    /// <summary>The first byte that <see cref="FormerId"/> does not cover, counted from 1 as PSYNC does; -1 without a former id.</summary>
    public long FormerOffset { get; private set; } = -1;

    /// <summary>The number of bytes of the stream.</summary>
    public long Offset => Backlog?.End ?? _offsetWithoutBacklog;

    /// <summary>Whether the stream is a master's, byte for byte. This server adds nothing of its own then.</summary>
    public bool IsRelaying
    {
        get;
        set
        {
            field = value;
            Changed();
        }
    }

    /// <summary>The latest bytes; null while changes are not recorded.</summary>
    public Backlog? Backlog { get; private set; }

    /// <summary>Whether changes are recorded, so that the id and the offset stand for the data.</summary>
    public bool IsKept => Backlog is not null;

    /// <summary>Called when the id, the backlog or the source of the stream has been replaced.</summary>
    public Action Changed { get; set; } = static () => { };

    public static string NewId() => RandomNumberGenerator.GetHexString(IdDigits, lowercase: true);

    /// <summary>Begins to record a stream that has nothing in common with the last one, as after a full synchronisation.</summary>
    public void Reset(string id, long offset) => Replace(id, new Backlog(offset));

    /// <summary>Takes a new id, so that no replica can continue. It neither begins nor ends the recording.</summary>
    public void ChangeId() => Replace(NewId(), IsKept ? new Backlog(Offset) : null);

    /// <summary>Ends the recording, so that no replica can continue. Data that changes outside the stream needs that.</summary>
    public void Discard()
    {
        _offsetWithoutBacklog = Offset;
        Replace(NewId(), backlog: null);
    }

    /// <summary>Continues the stream under another id, as after a promotion.</summary>
    public void Shift(string id)
    {
        (FormerId, FormerOffset, Id) = (Id, Offset + 1, id);
        Changed();
    }

    /// <summary>Adds whole commands or transactions that have taken effect.</summary>
    public void Append(ReadOnlySpan<byte> bytes) => Backlog?.Append(bytes);

    /// <summary>Whether the backlog has all that a replica lacks, which has so many bytes of the stream with an id.</summary>
    public bool Continues(string id, long offset) =>
        Backlog is { } backlog && offset >= backlog.Start && offset <= backlog.End
        && (id.Equals(Id, StringComparison.OrdinalIgnoreCase)
            || (id.Equals(FormerId, StringComparison.OrdinalIgnoreCase) && offset < FormerOffset));

    private void Replace(string id, Backlog? backlog)
    {
        (Id, FormerId, FormerOffset, Backlog) = (id, NoId, -1, backlog);
        Changed();
    }
}
