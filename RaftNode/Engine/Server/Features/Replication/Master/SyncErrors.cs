using System.Text;
using RaftNode.Persistence.Rdb;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>Builds the error messages that explain why a replica can't synchronize with this server and how to fix it.</summary>
internal static class SyncErrors
{
    /// <summary>The maximum number of key bytes to include in a message. Longer keys are truncated.</summary>
    private const int MaxKeyBytes = 100;

    /// <summary>Returns the error message for a key that requires a newer replica version.</summary>
    public static string UnsupportedKey(int database, ReadOnlySpan<byte> key, int version, string replica)
    {
        var (state, remedy) = version switch
        {
            RdbFormat.VersionWithFieldTtl => ("hash fields with a TTL", "remove the expiration with HPERSIST"),
            RdbFormat.VersionWithProducers => ("idempotent IDs", "stop using XADD IDMP and wait for the IDs to expire"),
            _ => ("entries released by XNACK", "claim or acknowledge those entries"),
        };
        return $"key '{Printable(key)}' in database {database} has {state}. "
            + $"This requires {GetRequiredServers(version)}, but the replica {replica}. "
            + $"Upgrade the replica, or {remedy}";
    }

    public static string UnsupportedCommand(int version) =>
        $"a write requires {GetRequiredServers(version)}, and the replica isn't known to support it. The replica must resynchronize";

    public static string SnapshotNotLoaded(int version, int attempts) =>
        $"the replica disconnected {attempts} times without loading its snapshot of RDB version {version}, "
        + $"which requires {GetRequiredServers(version)}. See the replica's log";

    private static string GetRequiredServers(int version) => version switch
    {
        RdbFormat.Version => "Redis 7.0 or later",
        RdbFormat.VersionWithFieldTtl => "Redis 7.4 or Valkey 9 or later",
        RdbFormat.VersionWithProducers => "Redis 8.6.2 or later",
        RdbFormat.FirstValkeyVersion => "Valkey 9 or later",
        _ => "Redis 8.8 or later",
    };

    /// <summary>Escapes and truncates a key so that it is safe to include in an INFO line or an error reply.</summary>
    private static string Printable(ReadOnlySpan<byte> key)
    {
        var text = new StringBuilder();
        foreach (var one in key[..Math.Min(key.Length, MaxKeyBytes)])
        {
            text.Append(one is >= (byte)' ' and <= (byte)'~' ? ((char)one).ToString() : $"\\x{one:x2}");
        }

        return key.Length > MaxKeyBytes ? $"{text}..." : text.ToString();
    }
}
