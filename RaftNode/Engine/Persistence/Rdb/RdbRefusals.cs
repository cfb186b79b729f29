namespace RaftNode.Persistence.Rdb;

/// <summary>
/// Provides the error messages for valid RDB data that this server doesn't support. Each message identifies the data and suggests a
/// workaround.
/// </summary>
internal static class RdbRefusals
{
    public const string Compressed = "Valkey has compressed this file as a whole. Set rdbcompression yes there and save again, "
        + "or put the output of 'tail -c +8 FILE | lz4 -d' in its place (zstd -d for rdbcompression zstd)";

    private const string AtSource = "on the server that wrote it, and save again";
    private const string CopyKeys = "Use a newer RaftNode, or copy the keys with DUMP and RESTORE from the server that wrote it";

    public static string OfVersion(int version) =>
        $"RDB files of version {version} cannot be read: Redis is known up to {RdbFormat.NewestOfRedis}, "
        + $"and Valkey from {RdbFormat.FirstOfValkey} to {RdbFormat.NewestOfValkey}. Unless the file is damaged, use a newer RaftNode";

    public static string OfType(RdbType type) => type switch
    {
        RdbType.Array => OfKey("It is an array"),
        RdbType.PathHashOfValkey => OfKey("It is a path hash"),
        RdbType.SetWithTimesOfValkey => OfKey("It is a set with members that expire"),
        _ => $"It is of a type that this server does not have. Use a newer RaftNode, or convert or delete such keys {AtSource}",
    };

    public static string OfModuleKey(string module) => OfKey($"It belongs to the module {module}");

    public static string OfModuleData(string module) =>
        $"It has data of the module {module}, which this server does not have. Drop that data, such as search indexes, {AtSource}";

    public static string OfRecord(RdbOpcode kind, int version) => (kind, IsValkey: version >= RdbFormat.FirstOfValkey) switch
    {
        (RdbOpcode.SlotImport, IsValkey: true) => $"It was saved during a migration of slots. Finish or cancel the migration {AtSource}",
        (RdbOpcode.KeyMetadata, IsValkey: false) => $"A module has attached data to a key. Have the module drop that data {AtSource}",
        _ => $"It has a record of kind {(byte)kind}, which this server does not have. {CopyKeys}",
    };

    private static string OfKey(string kind) => $"{kind}, which this server does not have. Convert or delete such keys {AtSource}";
}
