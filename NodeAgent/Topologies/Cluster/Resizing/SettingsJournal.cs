using RedisLib;
using RedisLib.Modes.Cluster;

namespace NodeAgent.Topologies.Cluster.Resizing;

/// <summary>Lets the resharding code use the <see cref="SettingsFile"/> from any thread.</summary>
internal sealed class SettingsJournal(SettingsFile file, ReshardNodes nodes) : ISettingsJournal
{
    public async Task<string> RecordAsync(RedisEndpoint node, string name, string value)
    {
        var runId = await ReadRunIdAsync(node) ?? throw new RedisAdministrationException($"{node} didn't respond");
        return await nodes.RunOnCoreAsync(() => file.AddAsync(new(nodes.Find(node).Name!, name, runId, value)))
            ?? throw new RedisAdministrationException($"failed to save the value of {name}. Check that the volume has free space.");
    }

    public async Task<bool?> HasRestartedAsync(RedisEndpoint node, string name) => await ReadRunIdAsync(node) is { } runId
        ? !file.Settings.Any(setting => (setting.Node, setting.Name, setting.RunId) == (nodes.Find(node).Name, name, runId))
        : null;

    private async Task<string?> ReadRunIdAsync(RedisEndpoint node) =>
        SettingsFile.ParseRunId(await nodes.TrySendAsync(node, SettingsFile.RunIdQuery));
}
