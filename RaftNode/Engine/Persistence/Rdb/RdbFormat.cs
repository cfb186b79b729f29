using System.Buffers.Text;

namespace RaftNode.Persistence.Rdb;

/// <summary>
/// The numbers of the RDB format. They stand in files of others, so none ever changes. Redis and Valkey have shared them up to version 11,
/// and go on with numbers of their own since.
/// </summary>
internal static class RdbFormat
{
    /// <summary>
    /// The version that is written unless something needs a newer one: that of Redis 7.0, which newer servers and Valkey read too.
    /// </summary>
    public const int Version = 10;

    /// <summary>The version of Redis 7.4, needed for hashes whose fields expire.</summary>
    public const int VersionWithTimes = 12;

    /// <summary>The version of Redis 8.6, needed for streams with idempotent producers.</summary>
    public const int VersionWithProducers = 13;

    /// <summary>The version of Redis 8.8, needed for streams with entries that XNACK has released.</summary>
    public const int VersionWithReleasedEntries = 14;

    /// <summary>The newest version of Redis that is known, of Redis 8.10.</summary>
    public const int NewestOfRedis = 15;

    /// <summary>The first version that is Valkey's own, of Valkey 9.</summary>
    public const int FirstOfValkey = 80;

    /// <summary>The newest version of Valkey that is known, of Valkey 10.</summary>
    public const int NewestOfValkey = 82;

    /// <summary>From this version on a checksum is at the end.</summary>
    public const int FirstVersionWithChecksum = 5;

    /// <summary>The length of the name and the version with which a file begins, <c>REDIS0010</c>.</summary>
    public const int HeaderBytes = 9;

    public const int ChecksumBytes = sizeof(ulong);

    /// <summary>So many later versions are read too. About one comes in a year: a higher number is damage, or another product's.</summary>
    private const int LaterVersions = 32;

    /// <summary>The first number that means another type to Valkey than to Redis.</summary>
    private const int FirstOwnType = 22;

    public static ReadOnlySpan<byte> Magic => "REDIS"u8;

    /// <summary>The name of the fields that have the scripts of a group. Redis keeps none.</summary>
    public static ReadOnlySpan<byte> ScriptField => "raft-script"u8;

    /// <summary>Valkey's form of it, with a digit less for the version: <c>VALKEY080</c>.</summary>
    private static ReadOnlySpan<byte> ValkeyMagic => "VALKEY"u8;

    /// <summary>Whether a file that begins with these bytes is an RDB file, of whatever version.</summary>
    public static bool IsFile(ReadOnlySpan<byte> head) => head.StartsWith(Magic) || head.StartsWith(ValkeyMagic) || IsCompressed(head);

    /// <summary>Whether Valkey has compressed a file as a whole: seven bytes stand before a frame of LZ4 or Zstandard.</summary>
    public static bool IsCompressed(ReadOnlySpan<byte> head) => head.StartsWith("VCS"u8);

    /// <summary>Returns the header of a file with this version.</summary>
    public static byte[] HeaderOf(int version) =>
        System.Text.Encoding.ASCII.GetBytes(version >= FirstOfValkey ? $"VALKEY{version:000}" : $"REDIS{version:0000}");

    /// <summary>The version of a file that begins with these bytes; null when it is no RDB file.</summary>
    public static int? VersionOf(ReadOnlySpan<byte> head)
    {
        var digits = head[(head.StartsWith(ValkeyMagic) ? ValkeyMagic : Magic).Length..];
        return IsFile(head) && Utf8Parser.TryParse(digits, out int version, out var length) && length == digits.Length ? version : null;
    }

    /// <summary>Whether files and payloads of a version are read, as far as their values are of types that this server has.</summary>
    /// <remarks>A changed layout has always got a new number of type, so a later file is sound if all its numbers are known.</remarks>
    public static bool IsRead(int version) =>
        version is (>= 1 and <= NewestOfRedis + LaterVersions) or (>= FirstOfValkey and <= NewestOfValkey + LaterVersions);

    /// <summary>The type that a byte stands for in files and payloads of a version.</summary>
    public static RdbType TypeOf(byte number, int version) =>
        version >= FirstOfValkey && number >= FirstOwnType ? (RdbType)(number | (int)RdbType.OfValkey) : (RdbType)number;
}

/// <summary>The opcodes, which stand where the type of a value would and say something else.</summary>
internal enum RdbOpcode : byte
{
    /// <summary>From here on no number is a type.</summary>
    First = 200,

    /// <summary>In files of Redis: the field names that several hashes share.</summary>
    HashTemplate = 242,

    /// <summary>In files of Redis: data that modules have attached to the next key.</summary>
    KeyMetadata = 243,

    /// <summary>In files of Valkey: slots that are on their way from another node.</summary>
    SlotImport = KeyMetadata,

    /// <summary>The number of keys in a slot of a cluster.</summary>
    SlotSize = 244,

    Function2 = 245,
    FunctionOfCandidate = 246,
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

/// <summary>The type of a value and how it is encoded.</summary>
internal enum RdbType
{
    String = 0,
    List = 1,
    Set = 2,
    SortedSet = 3,
    Hash = 4,

    /// <summary>With scores of eight bytes instead of text.</summary>
    SortedSet2 = 5,

    Module = 6,
    Module2 = 7,

    /// <summary>No server has ever written this type.</summary>
    Unused = 8,

    HashZipmap = 9,
    ListZiplist = 10,
    SetIntset = 11,
    SortedSetZiplist = 12,
    HashZiplist = 13,

    /// <summary>Nodes that are ziplists.</summary>
    ListQuicklist = 14,

    Stream = 15,
    HashListpack = 16,
    SortedSetListpack = 17,

    /// <summary>Nodes that are listpacks or single elements.</summary>
    ListQuicklist2 = 18,

    Stream2 = 19,
    SetListpack = 20,
    Stream3 = 21,

    /// <summary>
    /// With a time for each field at which it ends, or 0. Those of release candidates are without the earliest of these times at the start.
    /// </summary>
    HashOfCandidate = 22,

    /// <summary>The same in a listpack: field, value, time.</summary>
    HashListpackOfCandidate = 23,

    HashWithTimes = 24,
    HashListpackWithTimes = 25,

    /// <summary>With the ids that idempotent producers have sent.</summary>
    Stream4 = 26,

    /// <summary>Also with pending entries that their consumers have released.</summary>
    Stream5 = 27,

    Array = 28,
    HashTemplateListpack = 29,
    HashTemplateListpackById = 30,
    HashTemplateStrings = 31,
    HashTemplateStringsById = 32,

    /// <summary>Is added to the numbers that Valkey has given to types of its own.</summary>
    OfValkey = 256,

    HashWithTimesOfValkey = OfValkey | 22,
    PathHashOfValkey = OfValkey | 23,
    SetWithTimesOfValkey = OfValkey | 24,
}

/// <summary>The two high bits of a length, and the low ones of some.</summary>
internal static class RdbLength
{
    public const int Bits6 = 0;
    public const int Bits14 = 1;

    /// <summary>The low bits say how the string that follows is encoded.</summary>
    public const int Encoded = 3;

    public const byte Bits32 = 0x80;
    public const byte Bits64 = 0x81;

    /// <summary>The longest length, that of 64 bits and its mark.</summary>
    public const int MaxBytes = 9;
}

/// <summary>The encoding of a string that is not given by its bytes.</summary>
internal enum RdbStringEncoding
{
    Int8 = 0,
    Int16 = 1,
    Int32 = 2,
    Lzf = 3,
}

/// <summary>The kind of a node of a list.</summary>
internal enum RdbNode
{
    /// <summary>A single element.</summary>
    Plain = 1,

    /// <summary>A listpack.</summary>
    Packed = 2,
}
