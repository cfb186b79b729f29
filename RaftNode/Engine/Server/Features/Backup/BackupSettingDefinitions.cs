using System.Globalization;
using RaftNode.Backups.Copying;
using RaftNode.Backups.Stores;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Backup;

/// <summary>
/// Defines the backup settings. They can only be set at startup, so that a client can't redirect the backup or cause it to be deleted.
/// </summary>
internal static class BackupSettingDefinitions
{
    private static readonly (string Name, long Milliseconds)[] Units =
    [
        ("d", TimeSpan.MillisecondsPerDay), ("h", TimeSpan.MillisecondsPerHour), ("m", TimeSpan.MillisecondsPerMinute),
        ("s", TimeSpan.MillisecondsPerSecond), ("ms", 1),
    ];

    public static IEnumerable<Setting> Create(BackupSettings settings) => new[]
    {
        // Treat the location as a secret, because a misconfigured URL may contain credentials.
        Setting.Create(
            "raft.backup", () => $"{settings.Location}", ParseLocation, value => settings.Location = value) with { IsSecret = true },
        Setting.Memory("raft.backup-backlog", () => settings.BacklogBytes, value => settings.BacklogBytes = value),
        Duration("raft.backup-interval", () => settings.Interval, value => settings.Interval = value),
        Duration("raft.backup-retention", () => settings.Retention, value => settings.Retention = value),
        Duration("raft.backup-snapshot-interval", () => settings.SnapshotInterval, value => settings.SnapshotInterval = value),
    }.Select(setting => setting with { IsImmutable = true });

    private static StoreLocation? ParseLocation(string text) => text.Length == 0 ? null
        : StoreLocation.Parse(text) is { } location && (location.Scheme.Length > 0 || Path.IsPathFullyQualified(text)) ? location
        : throw new SettingException($"argument must be an absolute directory path, {StoreLocation.SupportedFormats}");

    /// <summary>
    /// Defines a duration setting. The unit is required so that, for example, a retention of 7 days isn't mistaken for 7 milliseconds.
    /// </summary>
    private static Setting Duration(string name, Func<long> read, Action<long> write) => Setting.Create(
        name,
        () => Units.Where(unit => read() % unit.Milliseconds == 0).Select(unit => $"{read() / unit.Milliseconds}{unit.Name}").First(),
        word => Array.FindLast(Units, unit => word.EndsWith(unit.Name, StringComparison.Ordinal)) is { Name: { } suffix } unit
            && int.TryParse(word.AsSpan(..^suffix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count > 0
                ? count * unit.Milliseconds
                : throw new SettingException("argument must be a positive integer with a lowercase unit, such as 500ms, 10s, 5m, 6h or 7d"),
        write);
}
