using System.Globalization;
using RedisLib.Resp;

namespace RedisLib.Caching.Hybrid;

/// <summary>
/// Represents the contents of a hybrid cache key: either a value, or the claim of the instance that is computing the value.
/// </summary>
/// <param name="id">A unique ID for the value or claim, or an empty string if the key doesn't exist.</param>
/// <param name="kind">The entry kind, including its format version. An unknown kind is treated as a cache miss.</param>
/// <param name="tags">The versions of the entry's tags, read before the value was computed.</param>
/// <param name="data">The serialized value.</param>
/// <param name="sliding">The sliding expiration, or zero if there is none.</param>
internal sealed class Entry(string id, string kind, TagVersion[] tags, byte[] data, TimeSpan sliding = default)
{
    /// <summary>The field names of the Redis hash that stores an entry.</summary>
    public static readonly string[] Fields = ["id", "kind", "tags", "data", "sliding"];

    private const string ClaimKind = "claim";
    private const string ValueKind = "value1";
    private const string NullKind = "null1";

    /// <summary>
    /// The kind of a local-only entry that has a <see cref="SharedValue"/> but no serialized data. Such an entry is never stored in Redis.
    /// </summary>
    private const string ObjectKind = "object";

    public string Id => id;

    public string Kind => kind;

    public TagVersion[] Tags => tags;

    public byte[] Data => data;

    public TimeSpan Sliding => sliding;

    public bool IsClaim => kind == ClaimKind;

    public bool HasValue => kind is ValueKind or NullKind;

    public bool IsNull => kind == NullKind;

    /// <summary>
    /// Gets or sets the original or deserialized value, if its type is immutable and one instance can be shared by all callers.
    /// </summary>
    public object? SharedValue { get; set; }

    /// <summary>Gets or sets whether this near cache entry has been recorded in <see cref="LocalEntryTracker"/>.</summary>
    public bool IsHeld { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Gets or sets the timestamp at which this entry was last read from the server.</summary>
    public long ReadAt { get; set; }

    /// <summary>Gets or sets the timestamp after which a read must renew the sliding expiration.</summary>
    public long RenewAt { get; set; }

    public static string NewId() => Guid.NewGuid().ToString("N");

    public static Entry NewClaim() => new(NewId(), ClaimKind, [], []);

    public static Entry NewValue(byte[]? data) => new(NewId(), data is null ? NullKind : ValueKind, [], data ?? []);

    public static Entry NewObject() => new(NewId(), ObjectKind, [], []);

    /// <summary>Parses an entry from the values of the hash fields listed in <see cref="Fields"/>.</summary>
    public static Entry Read(IReadOnlyList<RespValue> fields) =>
        !fields.Any(value => value.IsNull) && TagVersion.Parse(fields[2].AsString()) is { } tags
        && TimeSpan.TryParse(fields[4].AsString(), CultureInfo.InvariantCulture, out var sliding)
            ? new(fields[0].AsString(), fields[1].AsString(), tags, fields[3].AsBytes(), sliding)
            : new(fields[0].IsNull ? "" : fields[0].AsString(), "", [], []);

    public Entry With(TagVersion[] versions, TimeSpan slidingTime) => new(id, kind, versions, data, slidingTime);
}
