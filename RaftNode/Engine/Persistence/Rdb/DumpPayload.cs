using System.Buffers.Binary;
using RaftNode.Persistence.Rdb.Types;
using RaftNode.Store.Keys;

namespace RaftNode.Persistence.Rdb;

/// <summary>A value outside of a file, as DUMP answers and RESTORE takes it: <c>type (1), value, version (2), checksum (8)</c>.</summary>
internal static class DumpPayload
{
    /// <summary>The length of the end of a payload, behind the value.</summary>
    public const int FooterBytes = sizeof(ushort) + RdbFormat.ChecksumBytes;

    /// <summary>The payload of an entry's value.</summary>
    /// <exception cref="IOException">The payload would exceed the maximum length.</exception>
    public static byte[] Create(Entry entry, ObjectStore objects, RdbSettings settings) =>
        Create(entry, objects, settings, RdbVersions.Of(entry, objects));

    /// <summary>Returns the payload of an entry's value, without the state that the version can't store.</summary>
    /// <exception cref="IOException">The payload would exceed the maximum length.</exception>
    public static byte[] Create(Entry entry, ObjectStore objects, RdbSettings settings, int version) =>
        Create(version, settings, writer =>
        {
            writer.WriteByte((byte)TypeTable.Of(entry).FileTypeOf(entry, objects, version));
            TypeTable.Of(entry).Write(writer, entry, objects, static () => { });
        });

    /// <summary>A payload of a version.</summary>
    /// <param name="version">The version that the content needs.</param>
    /// <param name="settings">Whether strings are compressed, and how long it can be.</param>
    /// <param name="write">Writes all before the end.</param>
    /// <exception cref="IOException">The payload would exceed the maximum length.</exception>
    public static byte[] Create(int version, RdbSettings settings, Action<RdbWriter> write)
    {
        var maxBytes = settings.MaxPayloadBytes - FooterBytes;
        var buffer = new RdbBuffer(maxBytes);
        write(new RdbWriter(buffer, settings.Compresses) { Version = version });

        var value = new RdbCompressor(maxBytes).Compress(buffer);
        var payload = new byte[value.Length + FooterBytes];
        value.CopyTo(payload);
        BinaryPrimitives.WriteUInt16LittleEndian(payload.AsSpan(value.Length), (ushort)version);
        var summed = payload.AsSpan(0, payload.Length - RdbFormat.ChecksumBytes);
        BinaryPrimitives.WriteUInt64LittleEndian(payload.AsSpan(summed.Length), Crc64.Append(0, summed));
        return payload;
    }

    /// <summary>Returns the length that the value of a payload would have, which may be more than a payload can have.</summary>
    public static long Measure(Entry entry, ObjectStore objects, RdbSettings settings)
    {
        var buffer = new RdbBuffer();
        var output = new RdbOutput(Stream.Null, hasChecksum: false);
        TypeTable.Of(entry).Write(new RdbWriter(buffer, settings.Compresses), entry, objects, () => output.WriteFull(buffer));
        output.Write(buffer);
        return output.Position;
    }

    /// <summary>Whether bytes are a payload of a version that can be read, and undamaged.</summary>
    public static bool IsValid(ReadOnlySpan<byte> payload)
    {
        if (payload.Length < FooterBytes)
        {
            return false;
        }

        var summed = payload[..^RdbFormat.ChecksumBytes];
        var (version, checksum) = (VersionOf(payload), BinaryPrimitives.ReadUInt64LittleEndian(payload[summed.Length..]));

        // Redis takes the version 0 too. Redis 8 leaves the checksum out of the payloads that it writes into its own log.
        return RdbFormat.IsRead(Math.Max(1, version))
            && ((checksum == 0 && version >= RdbFormat.VersionWithTimes) || checksum == Crc64.Append(0, summed));
    }

    /// <summary>Whether earlier releases may refuse a payload: one of a newer server, or a stream, whose length may be wrong.</summary>
    public static bool IsForeign(ReadOnlySpan<byte> payload) => VersionOf(payload) > RdbFormat.Version || IsOf(DataType.Stream, payload);

    /// <summary>Whether the first byte of a payload stands for a type.</summary>
    public static bool IsOf(DataType type, ReadOnlySpan<byte> payload) =>
        payload.Length > FooterBytes && TypeTable.Of(RdbFormat.TypeOf(payload[0], VersionOf(payload)))?.Type == type;

    /// <summary>Reads the value of a payload into a key that is not there yet.</summary>
    /// <exception cref="RdbException">The value is invalid or empty, though the checksum is right. The key is not created.</exception>
    public static Entry Read(
        ReadOnlySpan<byte> payload, Keyspace database, ReadOnlySpan<byte> key, StoreState state, StoreSettings settings)
    {
        var reader = new RdbReader(payload[..^FooterBytes].ToArray());
        var type = RdbFormat.TypeOf(reader.ReadByte(), VersionOf(payload));
        var entry = new RdbValueReader(reader, state, settings).Read(type, database, key);
        if (VersionOf(payload) > RdbFormat.Version && reader.Position != payload.Length - FooterBytes && !state.IsReplaying)
        {
            database.Remove(key);
            throw reader.Unsupported("The value has a part that this server does not know. Use a newer RaftNode");
        }

        return entry.IsNone ? throw reader.Problem("A collection has no elements") : entry;
    }

    /// <summary>The version of a payload; 0 if it is too short.</summary>
    public static int VersionOf(ReadOnlySpan<byte> payload) =>
        payload.Length < FooterBytes ? 0 : BinaryPrimitives.ReadUInt16LittleEndian(payload[^FooterBytes..]);
}
