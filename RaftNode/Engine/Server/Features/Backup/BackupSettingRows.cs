using System.Globalization;
using RaftNode.Backups.Copying;
using RaftNode.Backups.Stores;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Backup;

/// <summary>The settings of the backup. Only the start sets them, so that no client can redirect the backup or have it deleted.</summary>
internal static class BackupSettingRows
{
    private static readonly (string Name, long Milliseconds)[] Units =
    [
        ("d", TimeSpan.MillisecondsPerDay), ("h", TimeSpan.MillisecondsPerHour), ("m", TimeSpan.MillisecondsPerMinute),
        ("s", TimeSpan.MillisecondsPerSecond), ("ms", 1),
    ];

    public static IEnumerable<Setting> Of(BackupSettings settings) => new[]
    {
        // A mistaken location may have credentials in it.
        Setting.Of("raft.backup", () => $"{settings.Location}", Location, value => settings.Location = value) with { IsSecret = true },
        Setting.Memory("raft.backup-backlog", () => settings.BacklogBytes, value => settings.BacklogBytes = value),
        Duration("raft.backup-interval", () => settings.Interval, value => settings.Interval = value),
        Duration("raft.backup-retention", () => settings.Retention, value => settings.Retention = value),
        Duration("raft.backup-snapshot-interval", () => settings.SnapshotInterval, value => settings.SnapshotInterval = value),
    }.Select(setting => setting with { IsFixed = true });

    private static StoreLocation? Location(string text) => text.Length == 0 ? null
        : StoreLocation.Parse(text) is { } location && (location.Scheme.Length > 0 || Path.IsPathFullyQualified(text)) ? location
        : throw new SettingException($"argument must be the absolute path of a folder, {StoreLocation.Forms}");

    /// <summary>The unit is required: a retention of 7, meant as days, must not be taken for milliseconds.</summary>
    private static Setting Duration(string name, Func<long> read, Action<long> write) => Setting.Of(
        name,
        () => Units.Where(unit => read() % unit.Milliseconds == 0).Select(unit => $"{read() / unit.Milliseconds}{unit.Name}").First(),
        word => Array.FindLast(Units, unit => word.EndsWith(unit.Name, StringComparison.Ordinal)) is { Name: { } suffix } unit
            && int.TryParse(word.AsSpan(..^suffix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count > 0
                ? count * unit.Milliseconds
                : throw new SettingException("argument must be a positive whole number with a lower-case unit: 500ms, 10s, 5m, 6h or 7d"),
        write);
}
