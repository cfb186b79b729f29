namespace RaftNode.Persistence.Rdb;

/// <summary>
/// Provides the error messages for valid RDB data that this server doesn't support. Each message identifies the data and suggests a
/// workaround.
/// </summary>
internal static class RdbErrors
{
    public const string Compressed = "Valkey's whole-file compression is not supported. Set rdbcompression yes in Valkey and save again, "
        + "or replace the file with the output of 'tail -c +8 FILE | lz4 -d' (use zstd -d for rdbcompression zstd)";

    private const string AtSource = "on the source server and save again";
    private const string CopyKeys = "Upgrade RaftNode, or copy the keys from the source server with DUMP and RESTORE";

    public static string UnsupportedVersion(int version) =>
        $"RDB version {version} is not supported. The known versions are up to {RdbFormat.LatestRedisVersion} for Redis "
        + $"and {RdbFormat.FirstValkeyVersion} to {RdbFormat.LatestValkeyVersion} for Valkey. If the file is not corrupt, upgrade RaftNode";

    public static string UnsupportedType(RdbType type) => type switch
    {
        RdbType.Array => UnsupportedKey("The value is an array"),
        RdbType.ValkeyPathHash => UnsupportedKey("The value is a path hash"),
        RdbType.ValkeySetWithTtl => UnsupportedKey("The value is a set with expiring members"),
        _ => $"The value has a type that this server does not support. Upgrade RaftNode, or convert or delete such keys {AtSource}",
    };

    public static string ModuleKey(string module) => UnsupportedKey($"The value belongs to the module {module}");

    public static string ModuleData(string module) =>
        $"The file contains data for the unsupported module {module}. Drop that data, such as search indexes, {AtSource}";

    public static string UnsupportedRecord(RdbOpcode kind, int version) => (kind, IsValkey: version >= RdbFormat.FirstValkeyVersion) switch
    {
        (RdbOpcode.SlotImport, IsValkey: true) => $"The file was saved during a slot migration. Finish or cancel the migration {AtSource}",
        (RdbOpcode.KeyMetadata, IsValkey: false) => $"A key has module metadata, which is not supported. Remove it {AtSource}",
        _ => $"The file contains opcode {(byte)kind}, which this server does not support. {CopyKeys}",
    };

    private static string UnsupportedKey(string kind) =>
        $"{kind}, which this server does not support. Convert or delete such keys {AtSource}";
}
