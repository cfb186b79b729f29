using RaftNode.Consensus;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Group;

/// <summary>The settings of a Raft group, as rows of the table.</summary>
internal static class GroupSettingRows
{
    private const int MostMilliseconds = 3_600_000;
    private const long Megabyte = 1 << 20;

    public static IEnumerable<Setting> Of(GroupSettings settings) =>
    [
        Setting.Text("raft.addr", () => settings.Address, value => settings.Address = Address(value)) with { IsFixed = true },
        Setting.Number(
            "raft.cache-lease",
            () => settings.CacheLeaseMilliseconds,
            value => settings.CacheLeaseMilliseconds = (int)value,
            0,
            MostMilliseconds),
        Setting.Text(
            "raft.client-addr", () => settings.ClientAddress, value => settings.ClientAddress = Address(value)) with { IsFixed = true },
        Setting.Number(
            "raft.election-timeout",
            () => settings.ElectionMilliseconds,
            value => settings.ElectionMilliseconds = (int)value,
            GroupSettings.LeastElectionMilliseconds,
            MostMilliseconds) with { IsFixed = true },
        Setting.Flag("raft.enabled", () => settings.IsOn, value => settings.IsOn = value) with { IsFixed = true },
        Setting.Flag("raft.follower-proxy", () => settings.IsProxy, value => settings.IsProxy = value),
        Setting.Text("raft.folder", () => settings.FolderName, value => settings.FolderName = Name(value)) with { IsFixed = true },
        Setting.Number("raft.id", () => settings.Id, value => settings.Id = value, 0, long.MaxValue) with { IsFixed = true },
        Setting.Number(
            "raft.join-timeout", () => settings.JoinMilliseconds, value => settings.JoinMilliseconds = (int)value, 1, MostMilliseconds),
        Setting.Memory(
            "raft.log-max-cache-size",
            () => settings.CachedLogBytes,
            value => settings.CachedLogBytes = value,
            Megabyte) with { IsFixed = true },
        Setting.Memory("raft.log-max-file-size", () => settings.SnapshotLogBytes, value => settings.SnapshotLogBytes = value, Megabyte),
        Setting.Number(
            "raft.moving-timeout", () => settings.MovingMilliseconds, value => settings.MovingMilliseconds = (int)value, 0,
            MostMilliseconds),
        Setting.Number("raft.port", () => settings.Port, value => settings.Port = (int)value, 0, ushort.MaxValue) with { IsFixed = true },
        Setting.Number(
            "raft.proxy-response-timeout",
            () => settings.ProxyMilliseconds,
            value => settings.ProxyMilliseconds = (int)value,
            1,
            MostMilliseconds),
        Setting.Flag("raft.quorum-reads", () => settings.HasQuorumReads, value => settings.HasQuorumReads = value),
        Setting.Number(
            "raft.request-timeout",
            () => settings.HeartbeatMilliseconds,
            value => settings.HeartbeatMilliseconds = (int)value,
            1,
            MostMilliseconds) with { IsFixed = true },
        Setting.Text("raft.secret", () => settings.Secret, value => settings.Secret = value) with { IsFixed = true, IsSecret = true },
    ];

    private static string Address(string value) => value.Length == 0 || GroupAddress.TryParse(value, out _)
        ? value
        : throw new SettingException("argument must be host:port");

    private static string Name(string value) => value.Length > 0 && Path.GetFileName(value) == value
        ? value
        : throw new SettingException("raft.folder can't be a path, just a dirname");
}
