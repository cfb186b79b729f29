using System.Globalization;
using RedisLib.Resp;

namespace RedisLib.Caching.Hybrid;

/// <summary>The content of a key of the hybrid cache: a value, or the claim of the instance that computes it.</summary>
/// <param name="id">Is new for each value and each claim, and empty for a missing key.</param>
/// <param name="kind">The kind, with the version of its format. An unknown kind counts as a missing value.</param>
/// <param name="tags">The versions that the value's tags had before it was computed.</param>
/// <param name="data">The serialized value.</param>
/// <param name="sliding">The time for which the entry outlives a read; zero if reads do not prolong it.</param>
internal sealed class Entry(string id, string kind, TagVersion[] tags, byte[] data, TimeSpan sliding = default)
{
    /// <summary>The fields of the hash that stores an entry.</summary>
    public static readonly string[] Fields = ["id", "kind", "tags", "data", "sliding"];

    private const string ClaimKind = "claim";
    private const string ValueKind = "value1";
    private const string NullKind = "null1";

    /// <summary>The kind of a private entry that has only <see cref="SharedValue"/>. It is never stored in Redis.</summary>
    private const string ObjectKind = "object";

    public string Id => id;

    public string Kind => kind;

    public TagVersion[] Tags => tags;

    public byte[] Data => data;

    public TimeSpan Sliding => sliding;

    public bool IsClaim => kind == ClaimKind;

    public bool HasValue => kind is ValueKind or NullKind;

    public bool IsNull => kind == NullKind;

    /// <summary>The original or deserialized value, if its type lets all callers share one object.</summary>
    public object? SharedValue { get; set; }

    /// <summary>Whether this near cache copy has been passed to <see cref="HeldEntries"/>.</summary>
    public bool IsHeld { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The timestamp at which a server last answered with this entry.</summary>
    public long ReadAt { get; set; }

    /// <summary>The timestamp from which a read has to renew the sliding time.</summary>
    public long RenewAt { get; set; }

    public static string NewId() => Guid.NewGuid().ToString("N");

    public static Entry NewClaim() => new(NewId(), ClaimKind, [], []);

    public static Entry NewValue(byte[]? data) => new(NewId(), data is null ? NullKind : ValueKind, [], data ?? []);

    public static Entry NewObject() => new(NewId(), ObjectKind, [], []);

    /// <summary>Reads the values of <see cref="Fields"/>.</summary>
    public static Entry Read(IReadOnlyList<RespValue> fields) =>
        !fields.Any(value => value.IsNull) && TagVersion.Parse(fields[2].AsString()) is { } tags
        && TimeSpan.TryParse(fields[4].AsString(), CultureInfo.InvariantCulture, out var sliding)
            ? new(fields[0].AsString(), fields[1].AsString(), tags, fields[3].AsBytes(), sliding)
            : new(fields[0].IsNull ? "" : fields[0].AsString(), "", [], []);

    public Entry With(TagVersion[] versions, TimeSpan slidingTime) => new(id, kind, versions, data, slidingTime);
}
