using RaftNode.Store.Tables;

namespace RaftNode.Commands;

/// <summary>Counts error replies by error code, which is the first word of the error.</summary>
internal sealed class ErrorCounts
{
    /// <summary>
    /// The maximum number of distinct error codes to track. The limit prevents clients from exhausting memory with custom error codes.
    /// </summary>
    private const int MaxCodes = 128;

    private readonly Dictionary<byte[], long> _counts = new(BytesComparer.Instance);

    public IReadOnlyDictionary<byte[], long> ByCode => _counts;

    public long Total { get; private set; }

    /// <summary>Counts an error reply, given its full text.</summary>
    public void Add(ReadOnlySpan<byte> error)
    {
        Total++;
        var end = error.IndexOf((byte)' ');
        var code = end < 0 ? error : error[..end];
        var lookup = _counts.GetAlternateLookup<ReadOnlySpan<byte>>();
        if (lookup.TryGetValue(code, out var count) || _counts.Count < MaxCodes)
        {
            lookup[code] = count + 1;
        }
    }

    public void Clear()
    {
        _counts.Clear();
        Total = 0;
    }
}
