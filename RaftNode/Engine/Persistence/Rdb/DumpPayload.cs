using System.Buffers.Binary;
using RaftNode.Persistence.Rdb.Types;
using RaftNode.Store.Keys;

namespace RaftNode.Persistence.Rdb;

/// <summary>
/// Reads and writes the serialized value format used by DUMP and RESTORE. The layout is <c>type (1 byte), value, RDB version (2 bytes),
/// checksum (8 bytes)</c>.
/// </summary>
internal static class DumpPayload
{
    /// <summary>The length of the payload footer, which contains the RDB version and the checksum.</summary>
    public const int FooterBytes = sizeof(ushort) + RdbFormat.ChecksumBytes;

    /// <summary>Serializes the value of an entry as a DUMP payload.</summary>
    /// <exception cref="IOException">The payload would exceed the maximum length.</exception>
    public static byte[] Create(Entry entry, ObjectStore objects, RdbSettings settings) =>
        Create(entry, objects, settings, RdbVersions.GetRequired(entry, objects));

    /// <summary>
    /// Serializes the value of an entry as a DUMP payload in the specified RDB version. State that the version can't represent is omitted.
    /// </summary>
    /// <exception cref="IOException">The payload would exceed the maximum length.</exception>
    public static byte[] Create(Entry entry, ObjectStore objects, RdbSettings settings, int version) =>
        Create(version, settings, writer =>
        {
            writer.WriteByte((byte)TypeTable.Get(entry).GetRdbType(entry, objects, version));
            TypeTable.Get(entry).Write(writer, entry, objects, static () => { });
        });

    /// <summary>Creates a payload from the content that a callback writes, and appends the footer.</summary>
    /// <param name="version">The RDB version that the content requires.</param>
    /// <param name="settings">The settings for string compression and the maximum payload length.</param>
    /// <param name="write">A callback that writes everything before the footer.</param>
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

    /// <summary>Returns the serialized length of a value, in bytes. The result can exceed the maximum payload length.</summary>
    public static long Measure(Entry entry, ObjectStore objects, RdbSettings settings)
    {
        var buffer = new RdbBuffer();
        var output = new RdbOutput(Stream.Null, hasChecksum: false);
        TypeTable.Get(entry).Write(new RdbWriter(buffer, settings.Compresses), entry, objects, () => output.WriteIfFull(buffer));
        output.Write(buffer);
        return output.Position;
    }

    /// <summary>Determines whether a payload has a supported RDB version and a valid checksum.</summary>
    public static bool IsValid(ReadOnlySpan<byte> payload)
    {
        if (payload.Length < FooterBytes)
        {
            return false;
        }

        var summed = payload[..^RdbFormat.ChecksumBytes];
        var (version, checksum) = (GetVersion(payload), BinaryPrimitives.ReadUInt64LittleEndian(payload[summed.Length..]));

        // Redis also accepts version 0. Redis 8 omits the checksum from the payloads that it writes to its own AOF.
        return RdbFormat.IsSupported(Math.Max(1, version))
            && ((checksum == 0 && version >= RdbFormat.VersionWithFieldTtl) || checksum == Crc64.Append(0, summed));
    }

    /// <summary>
    /// Determines whether a Redis replica might reject a payload as it is. This applies to newer RDB versions and to streams, whose stored
    /// length may be incorrect.
    /// </summary>
    public static bool NeedsConversion(ReadOnlySpan<byte> payload) =>
        GetVersion(payload) > RdbFormat.Version || HasType(DataType.Stream, payload);

    /// <summary>Determines whether a payload contains a value of the specified data type, based on its type byte.</summary>
    private static bool HasType(DataType type, ReadOnlySpan<byte> payload) =>
        payload.Length > FooterBytes && TypeTable.Get(RdbFormat.GetValueType(payload[0], GetVersion(payload)))?.Type == type;

    /// <summary>Deserializes a payload and stores the value under a key that doesn't exist yet.</summary>
    /// <exception cref="RdbException">
    /// The value is invalid or empty, even though the checksum is correct. The key is not created.
    /// </exception>
    public static Entry Read(
        ReadOnlySpan<byte> payload, Keyspace database, ReadOnlySpan<byte> key, StoreState state, StoreSettings settings)
    {
        var reader = new RdbReader(payload[..^FooterBytes].ToArray());
        var type = RdbFormat.GetValueType(reader.ReadByte(), GetVersion(payload));
        var entry = new RdbValueReader(reader, state, settings).Read(type, database, key);
        if (GetVersion(payload) > RdbFormat.Version && reader.Position != payload.Length - FooterBytes && !state.IsReplaying)
        {
            database.Remove(key);
            throw reader.Unsupported("The value contains data that this server does not recognize. Upgrade RaftNode");
        }

        return entry.IsNone ? throw reader.Error("The collection is empty") : entry;
    }

    /// <summary>Returns the RDB version of a payload, or 0 if the payload is too short.</summary>
    public static int GetVersion(ReadOnlySpan<byte> payload) =>
        payload.Length < FooterBytes ? 0 : BinaryPrimitives.ReadUInt16LittleEndian(payload[^FooterBytes..]);
}
