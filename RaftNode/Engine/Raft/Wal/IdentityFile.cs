using System.Globalization;
using System.Text;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;

namespace RaftNode.Raft.Wal;

/// <summary>Reads and writes the file that identifies which node owns a data directory.</summary>
/// <remarks>
/// A directory without this file belongs to a new node, which must join with an unused ID. A node that has lost its votes and acknowledged
/// entries must not reuse its old ID. The file is plain text so that operators can read it:
/// <code>
/// raftnode-log 1
/// cluster 0123456789abcdef0123456789abcdef
/// member 7
/// checksum 89abcdef
/// </code>
/// </remarks>
internal static class IdentityFile
{
    public const string Name = "identity";

    internal const string TemporaryName = "identity.new";

    private const string FormatName = "raftnode-log";

    /// <summary>The maximum number of bytes to read. A valid identity file has about 100 bytes.</summary>
    private const int MaxBytes = 4096;

    /// <summary>Returns the identity of the node that owns the directory, or null if the directory has no identity file.</summary>
    /// <exception cref="LogException">The file is corrupt or has an unsupported version.</exception>
    /// <exception cref="DiskException">The file can't be read.</exception>
    public static LogIdentity? Read(IDisk disk)
    {
        if (!disk.List().Contains(Name))
        {
            return null;
        }

        using var file = disk.Open(Name);
        var bytes = new byte[MaxBytes];
        return Parse(Encoding.Latin1.GetString(bytes, 0, file.Read(bytes, 0)));
    }

    /// <summary>Writes the identity file under a temporary name. The identity takes effect when the file is renamed.</summary>
    internal static void Prepare(IDisk disk, LogIdentity identity)
    {
        var text = $"{FormatName} {LogFormat.Version}\ncluster {identity.Cluster}\nmember {identity.MemberId}\n";
        using var file = disk.Create(TemporaryName);
        file.Write(Encoding.ASCII.GetBytes($"{text}checksum {Checksum(text)}\n"), 0);
        file.Sync();
    }

    internal static void Commit(IDisk disk)
    {
        disk.Rename(TemporaryName, Name);
        disk.SyncDirectory();
    }

    private static LogIdentity Parse(string text)
    {
        var words = text.Split([' ', '\n']);
        var end = text.LastIndexOf("checksum ", StringComparison.Ordinal);
        if (words is not [FormatName, var version, "cluster", var cluster, "member", var member, "checksum", var checksum, ""]
            || checksum != Checksum(text[..end])
            || !UInt128.TryParse(cluster, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var clusterId)
            || !ulong.TryParse(member, NumberStyles.None, CultureInfo.InvariantCulture, out var memberId))
        {
            throw new LogException(
                $"The file '{Name}' is corrupt, so the owner of this log can't be determined. "
                + "Delete the directory and join the Raft group as a new node.");
        }

        return version == $"{LogFormat.Version}"
            ? new LogIdentity(clusterId, memberId)
            : throw LogFormat.UnknownVersion(Name, version);
    }

    private static string Checksum(string text) =>
        Crc32C.Append(0, Encoding.ASCII.GetBytes(text)).ToString("x8", CultureInfo.InvariantCulture);
}
