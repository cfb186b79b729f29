using NodeAgent.Core.Nodes;
using NodeAgent.Topologies.Cluster.Observation;
using RedisLib;
using RedisLib.Administration;
using RedisLib.Resp;

namespace NodeAgent.Topologies.Cluster.Resizing;

/// <summary>Holds the value that a setting had before a resize changed it in one run of a node's server.</summary>
internal sealed record ChangedSetting(string Node, string Name, string RunId, string Value);

/// <summary>Stores the settings that a resize has changed, so that they're restored even after a crash.</summary>
/// <remarks>The file has a line for each setting: NODE NAME RUN_ID VALUE.</remarks>
internal sealed class SettingsFile(Node node, MoveFiles files)
{
    public static RedisCommand RunIdQuery { get; } = RedisCommand.Create("INFO", "server");

    public IReadOnlyList<ChangedSetting> Settings { get; private set; } = [];

    /// <summary>Gets a value indicating whether the second node has the last change. If not, <see cref="RestoreAsync"/> retries.</summary>
    public bool IsCopied { get; private set; } = true;

    public static string? ParseRunId(RespValue? reply) =>
        reply is { IsError: false } info ? InfoReply.Parse(info.AsString()).GetValueOrDefault("run_id") : null;

    public void Load() => Settings =
    [
        .. (node.Host.Files.Read(MoveFiles.Settings) ?? "").Split('\n').Select(line => line.Split(' ', 4))
            .Where(fields => fields.Length == 4).Select(fields => new ChangedSetting(fields[0], fields[1], fields[2], fields[3])),
    ];

    /// <summary>Saves a setting unless the same run already has a value for it. Returns the value to restore, or null on failure.</summary>
    public async Task<string?> AddAsync(ChangedSetting setting)
    {
        bool IsSame(ChangedSetting other) => (other.Node, other.Name) == (setting.Node, setting.Name);
        var kept = Settings.FirstOrDefault(other => IsSame(other) && other.RunId == setting.RunId) ?? setting;
        return await SaveAsync([.. Settings.Where(other => !IsSame(other)), kept]) ? kept.Value : null;
    }

    public Task RemoveAsync(Func<ChangedSetting, bool> isSelected) =>
        Settings.Any(isSelected) ? SaveAsync([.. Settings.Where(setting => !isSelected(setting))]) : Task.CompletedTask;

    /// <summary>Restores settings on the nodes that respond. A restarted node keeps the value from its configuration.</summary>
    /// <param name="survey">The nodes.</param>
    /// <param name="except">The name of a setting that is still needed, or null.</param>
    public async Task RestoreAsync(ClusterSurvey survey, string? except)
    {
        List<ChangedSetting> finished = [];
        foreach (var setting in Settings)
        {
            if (survey.Find(setting.Node) is { } server
                ? await TryRestoreAsync(server, setting, except)
                : !survey.MemberNames.Contains(setting.Node))
            {
                finished.Add(setting);
            }
        }

        await (IsCopied ? RemoveAsync(finished.Contains) : SaveAsync([.. Settings.Except(finished)]));
    }

    private async Task<bool> TryRestoreAsync(ClusterServer server, ChangedSetting setting, string? except) =>
        ParseRunId((await node.Host.SendAsync(server.Endpoint, [RunIdQuery], Node.ReplyTimeout))?[0]) is { } runId
        && (runId != setting.RunId || (setting.Name != except
            && await server.RunAsync(node.Host, RedisCommand.Create("CONFIG", "SET", setting.Name, setting.Value)) is null));

    /// <summary>Returns whether this node has saved the settings. Open slots must also be closed while the second node is down.</summary>
    private async Task<bool> SaveAsync(IReadOnlyList<ChangedSetting> settings)
    {
        // Update the list before the first await, because the resharding code changes several servers concurrently.
        (Settings, IsCopied) = (settings, true);
        var text = string.Concat(settings.Select(setting => $"{setting.Node} {setting.Name} {setting.RunId} {setting.Value}\n"));
        var isSaved = await (settings.Count == 0
            ? files.DeleteAsync(MoveFiles.Settings)
            : node.Host.Files.SaveAsync(MoveFiles.Settings, text));
        var isCopied = isSaved && (settings.Count == 0 || await files.CopyAsync(MoveFiles.Settings));
        IsCopied &= isCopied;
        return isSaved;
    }
}
