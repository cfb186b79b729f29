using RedisLib.Resp;

namespace RedisLib.NearCaching;

/// <summary>
/// Represents a key in a <see cref="CacheTable"/>. The entry is added before the read is sent, so that an invalidation that arrives before
/// the reply can remove it.
/// </summary>
/// <param name="lease">The lease that must be valid for the entry to be read.</param>
/// <param name="key">The cached key.</param>
/// <param name="fields">The hash fields that were read, or an empty array for a string value.</param>
internal sealed class CacheEntry(CacheLease lease, string key, string[] fields)
{
    /// <summary>
    /// The fixed overhead of an entry in a 64-bit process, in bytes. It covers this object, its slots in the table, and the key's string
    /// header.
    /// </summary>
    private const int OverheadBytes = 184;

    /// <summary>The size in bytes of an array header, which is also the size of a <see cref="RespValue"/> array element.</summary>
    private const int HeaderBytes = 24;

    public CacheLease Lease { get; } = lease;

    public string Key { get; } = key;

    public ReadOnlySpan<string> Fields => fields;

    public RespValue Value { get; set; }

    public TimeSpan ExpiresAt { get; set; } = TimeSpan.MaxValue;

    /// <summary>Gets or sets a value indicating whether the entry has received its value and is still in the table.</summary>
    public bool IsReadable
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Gets or sets the CLOCK reference bit, which indicates whether the entry was read since the last eviction sweep.</summary>
    public bool WasRead { get; set; }

    /// <summary>Gets or sets the entry's index in the eviction ring.</summary>
    public int Index { get; set; }

    public long Bytes => OverheadBytes + (sizeof(char) * Key.Length) + (sizeof(long) * fields.Length) + GetSize(Value);

    public static long GetSize(RespValue value) => value switch
    {
        { IsNull: true } => 0,
        { IsAggregate: true } => HeaderBytes + value.AsArray().Sum(item => HeaderBytes + GetSize(item)),
        _ => HeaderBytes + value.AsBytes().Length,
    };

    public bool Matches(ReadOnlySpan<string> requested, TimeSpan now) => now < ExpiresAt && requested.SequenceEqual(fields);
}
