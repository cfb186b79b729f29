using System.Text;
using RedisLib.Resp;
using RedisLib.Slots;

namespace RedisLib;

/// <summary>Represents the result of reading a string value.</summary>
/// <param name="Value">The value, or <see langword="null"/> if the key doesn't exist.</param>
/// <param name="ServedBy">The node that served the read.</param>
/// <param name="Master">The known master for the key when the reply was received.</param>
/// <param name="Replica">A replica that can serve the key, if one is known.</param>
public readonly record struct ReadResult(byte[]? Value, RedisEndpoint ServedBy, RedisEndpoint? Master, RedisEndpoint? Replica)
{
    /// <summary>Gets the value decoded as UTF-8, or <see langword="null"/> if the key doesn't exist.</summary>
    public string? Text => Value is null ? null : Encoding.UTF8.GetString(Value);

    /// <summary>
    /// Gets a value indicating whether the read was served from the near cache. If so, <see cref="ServedBy"/> is the node that the value
    /// was originally read from.
    /// </summary>
    public bool IsLocal { get; init; }
}

/// <summary>Represents the result of reading hash fields.</summary>
/// <param name="Values">
/// One value per requested field, with a null reply for each missing field. Don't modify the bytes, because the near cache shares them
/// between callers.
/// </param>
/// <param name="IsLocal">Whether the read was served from the near cache.</param>
public readonly record struct FieldsResult(IReadOnlyList<RespValue> Values, bool IsLocal)
{
    internal static RedisCommand Command(string key, ReadOnlySpan<string> fields)
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentOutOfRangeException.ThrowIfZero(fields.Length, nameof(fields));
        return RedisCommand.Create("HMGET", [key, .. fields]);
    }
}

/// <summary>Represents the result of a write.</summary>
/// <param name="ServedBy">The node that acknowledged the write.</param>
/// <param name="Master">The known master for the key when the reply was received.</param>
/// <param name="Replica">A replica that can serve the key, if one is known.</param>
public readonly record struct WriteResult(RedisEndpoint ServedBy, RedisEndpoint? Master, RedisEndpoint? Replica);

/// <summary>
/// Describes how the test keys written by <see cref="IRedisClusterConnection.FillAsync"/> were distributed across the masters.
/// </summary>
/// <param name="Count">The total number of keys written.</param>
/// <param name="Masters">The result for each master, ordered by lowest slot.</param>
public sealed record FillResult(int Count, IReadOnlyList<MasterFill> Masters);

/// <summary>Describes the test keys that were written to one master.</summary>
/// <param name="Master">The endpoint of the master.</param>
/// <param name="Slots">The slot ranges that the master serves.</param>
/// <param name="Count">The number of keys written to the master.</param>
public sealed record MasterFill(RedisEndpoint Master, IReadOnlyList<SlotRange> Slots, int Count);
