using RedisLib.Resp;

namespace RedisLib.NearCaching;

/// <summary>
/// A key in a <see cref="CacheTable"/>. It is there from the request on, so that an invalidation that overtakes the reply finds it.
/// </summary>
/// <param name="lease">The lease under which it may be read.</param>
/// <param name="key">The key.</param>
/// <param name="fields">The fields of a hash that were read; none for a string.</param>
internal sealed class CacheEntry(CacheLease lease, string key, string[] fields)
{
    /// <summary>The memory of this object, its places in the table, and the header of its key, in a process of 64 bits.</summary>
    private const int OwnBytes = 184;

    /// <summary>The memory of the header of an array, and also of a <see cref="RespValue"/> in an array.</summary>
    private const int HeaderBytes = 24;

    public CacheLease Lease { get; } = lease;

    public string Key { get; } = key;

    public ReadOnlySpan<string> Fields => fields;

    public RespValue Value { get; set; }

    public TimeSpan ExpiresAt { get; set; } = TimeSpan.MaxValue;

    /// <summary>Whether it has its value and is still in the table.</summary>
    public bool IsReadable
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Whether it was read since eviction last passed it.</summary>
    public bool WasRead { get; set; }

    /// <summary>The entry's place in the ring of eviction.</summary>
    public int Index { get; set; }

    public long Bytes => OwnBytes + (sizeof(char) * Key.Length) + (sizeof(long) * fields.Length) + BytesOf(Value);

    public static long BytesOf(RespValue value) => value switch
    {
        { IsNull: true } => 0,
        { IsAggregate: true } => HeaderBytes + value.AsArray().Sum(item => HeaderBytes + BytesOf(item)),
        _ => HeaderBytes + value.AsBytes().Length,
    };

    public bool Answers(ReadOnlySpan<string> wanted, TimeSpan now) => now < ExpiresAt && wanted.SequenceEqual(fields);
}
