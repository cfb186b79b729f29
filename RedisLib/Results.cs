using System.Text;
using RedisLib.Resp;
using RedisLib.Slots;

namespace RedisLib;

/// <summary>The value that a read found, and the node that answered.</summary>
/// <param name="Value">The bytes of the value, or null when there is no such key.</param>
/// <param name="ServedBy">The node that answered.</param>
/// <param name="Master">The master of the key as known when the answer came.</param>
/// <param name="Replica">A replica that may serve the key, if one is known.</param>
public readonly record struct ReadResult(byte[]? Value, RedisEndpoint ServedBy, RedisEndpoint? Master, RedisEndpoint? Replica)
{
    /// <summary>The value as UTF-8 text, or null when there is no such key.</summary>
    public string? Text => Value is null ? null : Encoding.UTF8.GetString(Value);

    /// <summary>Whether the near cache has answered, with a value that <see cref="ServedBy"/> gave earlier.</summary>
    public bool IsLocal { get; init; }
}

/// <summary>The fields that a read found in a hash.</summary>
/// <param name="Values">A value for each field, null where it is missing. A near cache shares their bytes: do not change them.</param>
/// <param name="IsLocal">Whether the near cache has answered.</param>
public readonly record struct FieldsResult(IReadOnlyList<RespValue> Values, bool IsLocal)
{
    internal static RedisCommand Command(string key, ReadOnlySpan<string> fields)
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentOutOfRangeException.ThrowIfZero(fields.Length, nameof(fields));
        return RedisCommand.Create("HMGET", [key, .. fields]);
    }
}

/// <summary>The node that acknowledged a write.</summary>
/// <param name="ServedBy">The node that acknowledged it.</param>
/// <param name="Master">The master of the key as known when the answer came.</param>
/// <param name="Replica">A replica that may serve the key, if one is known.</param>
public readonly record struct WriteResult(RedisEndpoint ServedBy, RedisEndpoint? Master, RedisEndpoint? Replica);

/// <summary>The spread of a fill with test data over the masters.</summary>
/// <param name="Count">Keys acknowledged in all.</param>
/// <param name="Masters">The share of each master, by its lowest slot.</param>
public sealed record FillResult(int Count, IReadOnlyList<MasterFill> Masters);

/// <summary>One master's share of a fill.</summary>
/// <param name="Master">The master.</param>
/// <param name="Slots">The slot ranges that it serves.</param>
/// <param name="Count">Keys that it acknowledged.</param>
public sealed record MasterFill(RedisEndpoint Master, IReadOnlyList<SlotRange> Slots, int Count);
