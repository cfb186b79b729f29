using System.Buffers.Text;

namespace RaftNode.Persistence.Rdb;

/// <summary>
/// Defines the constants of the RDB file format. The values must not change, because other servers read and write them. Redis and Valkey
/// share the format up to version 11 and diverge after that.
/// </summary>
internal static class RdbFormat
{
    /// <summary>
    /// The default RDB version, used unless the data requires a newer one. This is the Redis 7.0 version, which later Redis releases and
    /// Valkey can also read.
    /// </summary>
    public const int Version = 10;

    /// <summary>The RDB version of Redis 7.4, which is required for hashes with field expiration.</summary>
    public const int VersionWithFieldTtl = 12;

    /// <summary>The RDB version of Redis 8.6, which is required for streams with idempotent producers.</summary>
    public const int VersionWithProducers = 13;

    /// <summary>The RDB version of Redis 8.8, which is required for streams with entries released by XNACK.</summary>
    public const int VersionWithReleasedEntries = 14;

    /// <summary>The latest known Redis RDB version, used by Redis 8.10.</summary>
    public const int LatestRedisVersion = 15;

    /// <summary>The first Valkey-specific RDB version, used by Valkey 9.</summary>
    public const int FirstValkeyVersion = 80;

    /// <summary>The latest known Valkey RDB version, used by Valkey 10.</summary>
    public const int LatestValkeyVersion = 82;

    /// <summary>The first RDB version in which files end with a checksum.</summary>
    public const int FirstVersionWithChecksum = 5;

    /// <summary>The length of the file header, which consists of the magic string and the version, as in <c>REDIS0010</c>.</summary>
    public const int HeaderBytes = 9;

    public const int ChecksumBytes = sizeof(ulong);

    /// <summary>
    /// The number of future RDB versions to accept beyond the latest known version. About one version is added per year, so a higher number
    /// indicates corruption or a different product.
    /// </summary>
    private const int FutureVersions = 32;

    /// <summary>The lowest type number that has different meanings in Valkey and Redis.</summary>
    private const int FirstDivergentType = 22;

    public static ReadOnlySpan<byte> Magic => "REDIS"u8;

    /// <summary>Gets the name of the auxiliary field that stores a Raft group's loaded scripts. Redis doesn't persist scripts.</summary>
    public static ReadOnlySpan<byte> ScriptField => "raft-script"u8;

    /// <summary>Gets Valkey's magic string, which is followed by a three-digit version, as in <c>VALKEY080</c>.</summary>
    private static ReadOnlySpan<byte> ValkeyMagic => "VALKEY"u8;

    /// <summary>Determines whether the specified bytes are the start of an RDB file of any version.</summary>
    public static bool IsFile(ReadOnlySpan<byte> header) =>
        header.StartsWith(Magic) || header.StartsWith(ValkeyMagic) || IsCompressed(header);

    /// <summary>
    /// Determines whether the header indicates Valkey's whole-file compression, in which a seven-byte prefix is followed by an LZ4 or
    /// Zstandard frame.
    /// </summary>
    public static bool IsCompressed(ReadOnlySpan<byte> header) => header.StartsWith("VCS"u8);

    /// <summary>Returns the file header for the specified RDB version.</summary>
    public static byte[] GetHeader(int version) =>
        System.Text.Encoding.ASCII.GetBytes(version >= FirstValkeyVersion ? $"VALKEY{version:000}" : $"REDIS{version:0000}");

    /// <summary>Parses the version from an RDB file header. Returns <see langword="null"/> if the header is invalid.</summary>
    public static int? ParseVersion(ReadOnlySpan<byte> header)
    {
        var digits = header[(header.StartsWith(ValkeyMagic) ? ValkeyMagic : Magic).Length..];
        return IsFile(header) && Utf8Parser.TryParse(digits, out int version, out var length) && length == digits.Length ? version : null;
    }

    /// <summary>
    /// Determines whether this server can read files and payloads of the specified RDB version, provided that it supports their value
    /// types.
    /// </summary>
    /// <remarks>
    /// So far, every change to a value's layout has introduced a new type number. A file of a later version is therefore safe to read if
    /// all of its type numbers are known.
    /// </remarks>
    public static bool IsSupported(int version) =>
        version is (>= 1 and <= LatestRedisVersion + FutureVersions) or (>= FirstValkeyVersion and <= LatestValkeyVersion + FutureVersions);

    /// <summary>Returns the value type that a type byte represents in the specified RDB version.</summary>
    public static RdbType GetValueType(byte number, int version) =>
        version >= FirstValkeyVersion && number >= FirstDivergentType ? (RdbType)(number | (int)RdbType.ValkeyFlag) : (RdbType)number;
}

/// <summary>Defines the RDB opcodes, which appear in place of a value type byte and introduce other kinds of records.</summary>
internal enum RdbOpcode : byte
{
    /// <summary>The start of the range reserved for opcodes. Lower values are value types.</summary>
    First = 200,

    /// <summary>A list of field names shared by several hashes. Specific to Redis.</summary>
    HashTemplate = 242,

    /// <summary>Metadata that modules have attached to the next key. Specific to Redis.</summary>
    KeyMetadata = 243,

    /// <summary>The state of slots being imported from another node. Specific to Valkey.</summary>
    SlotImport = KeyMetadata,

    /// <summary>The number of keys in a cluster hash slot.</summary>
    SlotSize = 244,

    Function2 = 245,
    FunctionPreGa = 246,
    ModuleAuxiliary = 247,
    Idle = 248,
    Frequency = 249,
    Auxiliary = 250,
    ResizeDatabase = 251,
    ExpireTimeMilliseconds = 252,
    ExpireTime = 253,
    SelectDatabase = 254,
    End = 255,
}

/// <summary>Specifies the data type and encoding of a value in an RDB file.</summary>
internal enum RdbType
{
    String = 0,
    List = 1,
    Set = 2,
    SortedSet = 3,
    Hash = 4,

    /// <summary>A sorted set whose scores are stored as 8-byte doubles instead of text.</summary>
    SortedSet2 = 5,

    Module = 6,
    Module2 = 7,

    /// <summary>An unassigned type number that no server has ever written.</summary>
    Unused = 8,

    HashZipmap = 9,
    ListZiplist = 10,
    SetIntset = 11,
    SortedSetZiplist = 12,
    HashZiplist = 13,

    /// <summary>A quicklist whose nodes are ziplists.</summary>
    ListQuicklist = 14,

    Stream = 15,
    HashListpack = 16,
    SortedSetListpack = 17,

    /// <summary>A quicklist whose nodes are listpacks or single elements.</summary>
    ListQuicklist2 = 18,

    Stream2 = 19,
    SetListpack = 20,
    Stream3 = 21,

    /// <summary>
    /// A hash with an expiration time (or 0) for each field, as written by Redis release candidates. Unlike the final format, it doesn't
    /// begin with the earliest expiration time.
    /// </summary>
    HashWithTtlPreGa = 22,

    /// <summary>A hash stored as a listpack of field, value, and expiration time triples, as written by Redis release candidates.</summary>
    HashListpackWithTtlPreGa = 23,

    HashWithTtl = 24,
    HashListpackWithTtl = 25,

    /// <summary>A stream that also stores the IDs sent by idempotent producers.</summary>
    Stream4 = 26,

    /// <summary>A stream that also stores the pending entries that consumers have released with XNACK.</summary>
    Stream5 = 27,

    Array = 28,
    HashTemplateListpack = 29,
    HashTemplateListpackById = 30,
    HashTemplateStrings = 31,
    HashTemplateStringsById = 32,

    /// <summary>A flag added to Valkey-specific type numbers to distinguish them from Redis type numbers.</summary>
    ValkeyFlag = 256,

    ValkeyHashWithTtl = ValkeyFlag | 22,
    ValkeyPathHash = ValkeyFlag | 23,
    ValkeySetWithTtl = ValkeyFlag | 24,
}

/// <summary>Defines the constants of the RDB length encoding. The two high bits of the first byte select the format.</summary>
internal static class RdbLength
{
    public const int Bits6 = 0;
    public const int Bits14 = 1;

    /// <summary>Indicates a specially encoded string. The low six bits specify the encoding.</summary>
    public const int Encoded = 3;

    public const byte Bits32 = 0x80;
    public const byte Bits64 = 0x81;

    /// <summary>The maximum size of an encoded length: a marker byte followed by a 64-bit integer.</summary>
    public const int MaxBytes = 9;
}

/// <summary>Specifies the encoding of a string that is stored as an integer or in compressed form.</summary>
internal enum RdbStringEncoding
{
    Int8 = 0,
    Int16 = 1,
    Int32 = 2,
    Lzf = 3,
}

/// <summary>Specifies the container format of a quicklist node.</summary>
internal enum RdbNode
{
    /// <summary>The node contains a single element.</summary>
    Plain = 1,

    /// <summary>The node contains a listpack.</summary>
    Packed = 2,
}
