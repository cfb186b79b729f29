using RaftNode.Raft.Core.Membership;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Replication.Shared;

/// <summary>Defines the configuration settings stored in <see cref="ReplicaSettings"/>.</summary>
internal static class ReplicaSettingDefinitions
{
    /// <summary>Creates the setting definitions.</summary>
    /// <param name="settings">The object that stores the values.</param>
    /// <param name="activate">Applies changes to the read-only and eviction settings.</param>
    public static IEnumerable<Setting> Create(ReplicaSettings settings, Action activate) =>
    [
        Setting.CreateMultiWord(
            "replicaof", () => settings.Master is var (host, port) ? $"{host} {port}" : "", ParseMaster, value => settings.Master = value)
            with { IsImmutable = true, WhenEmpty = "no one" },
        Setting.Flag("replica-protect-data", () => settings.ProtectsData == true, value => settings.ProtectsData = value),
        Setting.Text("masterauth", () => settings.Password, value => settings.Password = value) with { IsSecret = true },
        Setting.Text("masteruser", () => settings.User, value => settings.User = value) with { IsSecret = true },
        Setting.Number("repl-timeout", () => settings.TimeoutSeconds, value => settings.TimeoutSeconds = value, 1, int.MaxValue),
        Setting.Flag("replica-read-only", () => settings.IsReadOnly, value => settings.IsReadOnly = value) with { Activate = activate },
        Setting.Flag("replica-ignore-maxmemory", () => settings.IgnoresMaxMemory, value => settings.IgnoresMaxMemory = value)
            with { Activate = activate },
        Setting.Flag("replica-serve-stale-data", () => settings.ServesStaleData, value => settings.ServesStaleData = value),
        Setting.Text("replica-announce-ip", () => settings.AnnouncedHost, value => settings.AnnouncedHost = value),
        Setting.Number("replica-announce-port", () => settings.AnnouncedPort, value => settings.AnnouncedPort = value, 0, ushort.MaxValue),
        Setting.Flag("replica-announced", () => settings.IsAnnounced, value => settings.IsAnnounced = value),
        Setting.Number("replica-priority", () => settings.Priority, value => settings.Priority = value, 0, int.MaxValue),
    ];

    private static HostAndPort? ParseMaster(IReadOnlyList<string> words) => words switch
    {
        [] or [""] => null,
        [var host, var port] => MasterAddress.Parse(host, port, out var master) is { } error ? throw new SettingException(error) : master,
        _ => throw new SettingException("wrong number of arguments"),
    };
}
