using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Raft;

/// <summary>Defines the Raft configuration settings.</summary>
internal static class RaftSettingDefinitions
{
    private const int MaxMilliseconds = 3_600_000;
    private const long Megabyte = 1 << 20;

    public static IEnumerable<Setting> Create(
        RaftHostSettings settings) => CreateImmutable(settings).Select(setting => setting with { IsImmutable = true })
        .Concat(CreateMutable(settings)).OrderBy(setting => setting.Name, StringComparer.Ordinal);

    private static IEnumerable<Setting> CreateMutable(RaftHostSettings settings) =>
    [
        Milliseconds("raft.cache-lease", () => settings.CacheLeaseMilliseconds, value => settings.CacheLeaseMilliseconds = value, min: 0),
        Setting.Flag("raft.follower-proxy", () => settings.IsProxy, value => settings.IsProxy = value),
        Milliseconds("raft.join-timeout", () => settings.JoinMilliseconds, value => settings.JoinMilliseconds = value),
        Setting.Memory("raft.log-max-file-size", () => settings.SnapshotLogBytes, value => settings.SnapshotLogBytes = value, Megabyte),
        Milliseconds("raft.moving-timeout", () => settings.MovingMilliseconds, value => settings.MovingMilliseconds = value, min: 0),
        Milliseconds("raft.proxy-response-timeout", () => settings.ProxyMilliseconds, value => settings.ProxyMilliseconds = value),
        Setting.Flag("raft.quorum-reads", () => settings.HasQuorumReads, value => settings.HasQuorumReads = value),
    ];

    /// <summary>Returns the settings that can only be set at startup.</summary>
    private static IEnumerable<Setting> CreateImmutable(RaftHostSettings settings) =>
    [
        Setting.Text("cluster-service-name", () => settings.ServiceName, value => settings.ServiceName = ValidateServiceName(value)),
        Setting.Text("raft.addr", () => settings.Address, value => settings.Address = ValidateAddress(value)),
        Setting.Text("raft.client-addr", () => settings.ClientAddress, value => settings.ClientAddress = ValidateAddress(value)),
        Milliseconds(
            "raft.election-timeout", () => settings.ElectionMilliseconds, value => settings.ElectionMilliseconds = value,
            RaftHostSettings.MinElectionMilliseconds),
        Setting.Flag("raft.enabled", () => settings.IsEnabled, value => settings.IsEnabled = value),
        Setting.Text("raft.folder", () => settings.DirectoryName, value => settings.DirectoryName = ValidateDirectoryName(value)),
        Setting.Number("raft.id", () => settings.Id, value => settings.Id = value, 0, long.MaxValue),
        Setting.Memory("raft.log-max-cache-size", () => settings.CachedLogBytes, value => settings.CachedLogBytes = value, Megabyte),
        Setting.Number("raft.port", () => settings.Port, value => settings.Port = (int)value, 0, ushort.MaxValue),
        Milliseconds("raft.request-timeout", () => settings.HeartbeatMilliseconds, value => settings.HeartbeatMilliseconds = value),
        Setting.Text("raft.secret", () => settings.Secret, value => settings.Secret = value) with { IsSecret = true, IsHidden = true },
    ];

    private static Setting Milliseconds(string name, Func<long> read, Action<int> write, int min = 1) =>
        Setting.Number(name, read, value => write((int)value), min, MaxMilliseconds);

    private static string ValidateAddress(string value) => value.Length == 0 || HostAndPort.Parse(value) is not null
        ? value
        : throw new SettingException("argument must be host:port");

    /// <summary>Validates a service name. Spaces aren't allowed because Sentinel events use them as field separators.</summary>
    private static string ValidateServiceName(string value) => value.All(character => character is > ' ' and <= '~')
        ? value
        : throw new SettingException("argument must consist of printable ASCII characters without spaces");

    private static string ValidateDirectoryName(string value) => value.Length > 0 && Path.GetFileName(value) == value
        ? value
        : throw new SettingException("raft.folder must be a directory name, not a path");
}
