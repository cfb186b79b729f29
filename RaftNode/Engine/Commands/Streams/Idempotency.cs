using System.Buffers.Binary;
using System.IO.Hashing;
using System.Numerics;
using RaftNode.Store.Keys;
using RaftNode.Store.Streams;

namespace RaftNode.Commands.Streams;

/// <summary>Updates the idempotent producer state of a stream, and propagates each change.</summary>
/// <remarks>
/// XADD IDMP is propagated as a plain XADD and an XIDMPRECORD. Followers don't perform duplicate detection, so a follower's clock can't
/// cause it to drop or add an entry.
/// </remarks>
internal static class Idempotency
{
    /// <summary>
    /// Computes the idempotent ID for IDMPAUTO from an entry's fields, ignoring their order. The algorithm matches Redis, so IDs remain
    /// valid after a migration.
    /// </summary>
    public static byte[] ComputeId(in RequestFields fields)
    {
        var hasher = new XxHash128();
        ulong sumLow = 0, sumHigh = 0, xorLow = 0, xorHigh = 0;
        Span<byte> length = stackalloc byte[sizeof(long)];
        for (var i = 0; i < 2 * fields.FieldCount; i += 2)
        {
            BinaryPrimitives.WriteInt64LittleEndian(length, fields[i].Length);
            hasher.Reset();
            hasher.Append(fields[i]);
            hasher.Append(length);
            hasher.Append(fields[i + 1]);
            var hash = hasher.GetCurrentHashAsUInt128();
            var (low, high) = ((ulong)hash, (ulong)(hash >> 64));
            (sumLow, sumHigh, xorLow, xorHigh) = unchecked((sumLow + low, sumHigh + high, xorLow ^ low, xorHigh ^ high));
        }

        var id = new byte[2 * sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(id, sumLow ^ BitOperations.RotateLeft(xorHigh, 1));
        BinaryPrimitives.WriteUInt64LittleEndian(id.AsSpan(sizeof(ulong)), sumHigh ^ BitOperations.RotateLeft(xorLow, 1));
        return id;
    }

    /// <summary>Sets a stream's deduplication limits and discards its recorded idempotent IDs.</summary>
    public static void Configure(CommandContext context, StreamValue stream, ProducerLimits limits)
    {
        (stream.Producers ??= new StreamProducers(limits)).Reset(limits);
        context.Database.TrackStream(context.Database.Inspect(context[1]));
        Propagate(context, limits);
    }

    public static void Record(
        CommandContext context, StreamValue stream, ReadOnlySpan<byte> producer, ReadOnlySpan<byte> message, StreamId id)
    {
        if (stream.Producers is null)
        {
            // Propagate the limits explicitly, because followers may be configured with different defaults.
            Configure(context, stream, context.Settings.Producers);
        }

        stream.Producers!.Add(producer, message, id);
        context.CountChanges(1);
        var request = context.Propagation.Add(5);
        request.WriteBulkString("XIDMPRECORD"u8);
        request.WriteBulkString(context[1]);
        request.WriteBulkString(producer);
        request.WriteBulkString(message);
        request.WriteStreamId(id);
    }

    /// <summary>Increments the stream's duplicate counter, and propagates the increment as a no-op XCFGSET.</summary>
    /// <remarks>
    /// When RaftNode replays a no-op XCFGSET, it counts a duplicate. Redis ignores the command. Propagating the XADD instead would add an
    /// entry on a Redis replica on which the idempotent ID has just expired.
    /// </remarks>
    public static void CountDuplicate(CommandContext context, StreamProducers producers)
    {
        producers.Duplicates++;
        Propagate(context, producers.Limits);
    }

    private static void Propagate(CommandContext context, ProducerLimits limits)
    {
        context.CountChanges(1);
        var request = context.Propagation.Add(6);
        request.WriteBulkString("XCFGSET"u8);
        request.WriteBulkString(context[1]);
        request.WriteBulkString("IDMP-DURATION"u8);
        request.WriteBulkInteger(limits.Seconds);
        request.WriteBulkString("IDMP-MAXSIZE"u8);
        request.WriteBulkInteger(limits.Size);
    }
}
