using System.Buffers.Binary;
using System.IO.Hashing;
using System.Numerics;
using RaftNode.Store.Keys;
using RaftNode.Store.Streams;

namespace RaftNode.Commands.Streams;

/// <summary>Changes the idempotent producers of the command's stream, and propagates each change.</summary>
/// <remarks>
/// XADD IDMP is propagated as a plain XADD and an XIDMPRECORD. A follower never decides whether an entry is a duplicate, so its clock
/// can't make it drop or add one.
/// </remarks>
internal static class Idempotency
{
    /// <summary>Computes the ID for IDMPAUTO as Redis does, so that it stays valid after a migration. Field order is ignored.</summary>
    public static byte[] IdOf(in RequestFields fields)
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

    /// <summary>Sets a stream's limits, which discards its idempotent IDs.</summary>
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
            // Followers may have other defaults.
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

    /// <summary>Counts a duplicate, and propagates it as an XCFGSET that changes nothing.</summary>
    /// <remarks>
    /// RaftNode counts such an XCFGSET in a log as a duplicate, and Redis ignores it. Propagating the XADD instead would add an entry on a
    /// Redis replica where the ID has just expired.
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
