using TestServers;

namespace RaftNode.Tests.Backups;

/// <summary>
/// Tests a Raft group that is restarted from an older copy of its disk, so that its backup ends with entries from an abandoned history.
/// </summary>
public sealed class RollbackTests : IDisposable
{
    private const string BackUp = "RAFT.BACKUP";
    private const string Id = "0123456789abcdef0123456789abcdef";

    private readonly TemporaryDirectory _root = new();

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task A_hole_after_abandoned_entries_is_not_filled()
    {
        await RunAsync("disk", "store", "SET common 1", BackUp);
        CopyDirectory(Folder("disk"), Folder("copy"));
        var abandonedAt = await RunAsync("disk", "store", "SET abandoned 1", BackUp);

        // A leader with a compacted log would continue the backup after a gap. The leader started below still has the entries in that gap.
        await RunAsync("copy", "other", [.. Enumerable.Repeat("INCR kept", 20), BackUp, "INCR kept", BackUp]);
        var last = Directory.GetFiles(Path.Combine(Folder("other"), Id, "v1"), "log-*").Max(StringComparer.Ordinal)!;
        File.Copy(last, Path.Combine(Folder("store"), Id, "v1", Path.GetFileName(last)));
        var latestAt = await RunAsync("copy", "store", BackUp);

        using var latest = await SingleNodeGroup.RestoreAsync(Folder("latest"), Folder("store"), latestAt);
        using var abandoned = await SingleNodeGroup.RestoreAsync(Folder("abandoned"), Folder("store"), abandonedAt);
        Assert.Equal(("0", "21"), (latest.Run("EXISTS abandoned"), latest.Run("GET kept")));
        Assert.Equal(("1", "0"), (abandoned.Run("EXISTS abandoned"), abandoned.Run("EXISTS kept")));
    }

    private static void CopyDirectory(string from, string to)
    {
        foreach (var file in Directory.GetFiles(from, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

    private string Folder(string name) => Directory.CreateDirectory(Path.Combine(_root.Path, name)).FullName;

    /// <summary>Starts a node, sends it commands, and stops it. Returns the last reply.</summary>
    private async Task<string> RunAsync(string disk, string store, params string[] commands)
    {
        using var member = await SingleNodeGroup.StartAsync(Folder(disk), [$"raft.backup {Folder(store)}", "raft.backup-interval 1h"], Id);
        return member.Run(commands);
    }
}
