using System.Collections.Concurrent;
using System.Globalization;

namespace RedisLib.Modes.Cluster;

/// <summary>Keeps the original values of settings for a process that can crash, and whose nodes can restart with other values.</summary>
internal interface ISettingsJournal
{
    /// <summary>Durably records the value that a setting has before it's changed, unless this run of the server has a record.</summary>
    /// <returns>The value to restore.</returns>
    /// <exception cref="RedisException">The value wasn't recorded.</exception>
    Task<string> RecordAsync(RedisEndpoint node, string name, string value);

    /// <summary>Returns whether a node has restarted since a setting was recorded, or null if the node didn't respond.</summary>
    Task<bool?> HasRestartedAsync(RedisEndpoint node, string name);
}

/// <summary>Changes server settings while slots move, and restores them afterward.</summary>
/// <param name="nodes">The connections.</param>
/// <param name="originals">
/// The values to restore. They outlive a resize, so that the next one restores a node that was unreachable at the end of this one.
/// </param>
internal sealed class TemporarySettings(IReshardNodes nodes, ConcurrentDictionary<(RedisEndpoint Node, string Name), string> originals)
{
    public const string MaxMemory = "maxmemory";
    public const string EvictionPolicy = "maxmemory-policy";
    public const string ReplicaMigration = "cluster-allow-replica-migration";

    /// <summary>The number of attempts to restore a setting. They allow for a broken connection to be reopened.</summary>
    private const int RestoreAttempts = 3;

    private static readonly TimeSpan RestoreDelay = TimeSpan.FromMilliseconds(250);

    public ISettingsJournal? Journal { get; init; }

    /// <summary>Gets the nodes on which a setting is changed.</summary>
    public IEnumerable<RedisEndpoint> GetChanged(string name) => originals.Keys.Where(key => key.Name == name).Select(key => key.Node);

    /// <summary>Returns a message for each setting that is still changed.</summary>
    public IEnumerable<string> DescribeChanged() => originals.Select(setting =>
        $"{setting.Key.Name} wasn't restored on {setting.Key.Node}. Unless that node restarts, set it to {setting.Value} again.");

    /// <summary>Returns the value of a setting, or null if the node doesn't allow <c>CONFIG GET</c> or doesn't have the setting.</summary>
    /// <exception cref="RedisConnectionException">The node didn't respond.</exception>
    public async Task<string?> GetAsync(RedisEndpoint node, string name) =>
        (await nodes.SendAsync(node, [RedisCommand.Create("CONFIG", "GET", name)]).ConfigureAwait(false))[0] is { IsError: false } reply
        && reply.AsMap().TryGetValue(name, out var value) ? value.AsString() : null;

    /// <summary>Returns whether a node allows its settings to be changed. The check changes nothing.</summary>
    public async Task<bool> CanChangeAsync(RedisEndpoint node) =>
        (await nodes.SendAsync(
            node, [RedisCommand.Create("CONFIG", "GET", MaxMemory), RedisCommand.Create("CONFIG", "SET", MaxMemory, "?")])
            .ConfigureAwait(false)).All(reply => !reply.IsUnavailable());

    /// <summary>Changes a setting, and returns false if the node doesn't allow that.</summary>
    /// <exception cref="RedisConnectionException">The node didn't respond.</exception>
    public Task<bool> SetAsync(RedisEndpoint node, string name, string value) => ChangeAsync(node, name, _ => value);

    /// <summary>Raises a numeric setting to at least a value, and returns false if the node doesn't allow that.</summary>
    /// <exception cref="RedisConnectionException">The node didn't respond.</exception>
    public Task<bool> RaiseAsync(RedisEndpoint node, string name, long value) => ChangeAsync(
        node, name, current => Math.Max(value, long.Parse(current, CultureInfo.InvariantCulture)).ToString(CultureInfo.InvariantCulture));

    /// <summary>Makes the current value of a setting permanent.</summary>
    public void Keep(RedisEndpoint node, string name) => originals.TryRemove((node, name), out _);

    /// <summary>Restores the selected settings on the nodes that respond.</summary>
    public Task RestoreAsync(Func<(RedisEndpoint Node, string Name), bool> isSelected) =>
        Task.WhenAll(originals.Where(setting => isSelected(setting.Key)).Select(async setting =>
        {
            var (node, name) = setting.Key;
            for (var attempt = 0; attempt < RestoreAttempts; attempt++)
            {
                if (await TryRestoreAsync(node, name, setting.Value).ConfigureAwait(false))
                {
                    Keep(node, name);
                    return;
                }

                await nodes.DelayAsync(RestoreDelay, CancellationToken.None).ConfigureAwait(false);
            }
        }));

    private async Task<bool> TryRestoreAsync(RedisEndpoint node, string name, string value) =>
        (Journal is null ? false : await Journal.HasRestartedAsync(node, name).ConfigureAwait(false)) is { } hasRestarted
        && (hasRestarted
            || await nodes.TrySendAsync(node, RedisCommand.Create("CONFIG", "SET", name, value)).ConfigureAwait(false)
                is { IsError: false });

    private async Task<bool> ChangeAsync(RedisEndpoint node, string name, Func<string, string> change)
    {
        var current = await GetAsync(node, name).ConfigureAwait(false);
        if (current is null || change(current) == current)
        {
            return current is not null;
        }

        // Save the value first, because the command can take effect even if its reply is lost.
        var isFirstChange = originals.TryAdd((node, name), current);
        if (Journal is not null)
        {
            originals[(node, name)] = await Journal.RecordAsync(node, name, current).ConfigureAwait(false);
        }

        var reply = (await nodes.SendAsync(node, [RedisCommand.Create("CONFIG", "SET", name, change(current))]).ConfigureAwait(false))[0];
        if (reply.IsError && isFirstChange)
        {
            Keep(node, name);
        }

        return !reply.IsError;
    }
}
