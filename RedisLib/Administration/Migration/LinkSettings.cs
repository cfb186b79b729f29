using RedisLib.Connections;

namespace RedisLib.Administration.Migration;

/// <summary>
/// Configures the credentials and TLS settings that the target uses to replicate from the source. The original values are restored
/// afterward because the target needs them for its own failovers.
/// </summary>
internal sealed class LinkSettings(RedisOptions source, MigrationSide target)
{
    private readonly Dictionary<(RedisEndpoint Server, string Name), string> _originalValues = [];

    /// <summary>
    /// Applies the replication settings to the target's master, or to every reachable node of a Raft group because any node can become the
    /// leader.
    /// </summary>
    public async Task ApplyAsync(ServerState master, CancellationToken cancellationToken)
    {
        foreach (var server in master.IsInGroup ? target.Options.Endpoints : [master.Endpoint])
        {
            foreach (var (name, value, defaultValue) in GetRequiredSettings(master))
            {
                var current = await target.GetConfigAsync(server, name, cancellationToken).ConfigureAwait(false);
                if ((current ?? defaultValue) == value)
                {
                    continue;
                }

                _originalValues.TryAdd((server, name), current ?? defaultValue);
                try
                {
                    await target.RunAsync(server, Set(name, value), cancellationToken).ConfigureAwait(false);
                }
                catch (RedisAdministrationException failure) when (failure.InnerException is RedisConnectionException)
                {
                    // Skip an unreachable server. The settings are applied again while waiting for the replication link.
                    break;
                }
            }
        }
    }

    /// <summary>
    /// Restores the original settings on all reachable servers. Other servers reload them from their configuration files on restart.
    /// </summary>
    public async Task RestoreAsync()
    {
        await SendAsync(_originalValues).ConfigureAwait(false);
        _originalValues.Clear();
    }

    /// <summary>
    /// Restores a standalone target's original credentials before a switchover, and returns whether they had been changed.
    /// </summary>
    /// <remarks>
    /// The established replication link no longer needs the source's credentials. They are restored early because another process that
    /// recovers an interrupted switchover wouldn't know the original values.
    /// </remarks>
    public async Task<bool> RestoreCredentialsAsync(ServerState master)
    {
        var credentials = _originalValues.Where(setting => !master.IsInGroup && setting.Key.Name is ("masteruser" or "masterauth"))
            .ToArray();
        await SendAsync(credentials).ConfigureAwait(false);
        return credentials.Length > 0;
    }

    public static RedisCommand Set(string name, string value) => RedisCommand.Create("CONFIG", "SET", name, value);

    private Task<NodeResponse[]> SendAsync(IEnumerable<KeyValuePair<(RedisEndpoint Server, string Name), string>> settings) =>
        Task.WhenAll(
            settings.Select(setting => target.SendAsync(setting.Key.Server, Set(setting.Key.Name, setting.Value), CancellationToken.None)));

    /// <summary>
    /// Returns the settings that the target needs to replicate from the source. A Raft group uses <c>raft.import-tls</c> because
    /// <c>tls-replication</c> also affects the connections between its nodes.
    /// </summary>
    private (string Name, string Value, string Default)[] GetRequiredSettings(ServerState master) =>
    [
        (master.IsInGroup ? "raft.import-tls" : "tls-replication", source.Tls is null ? "no" : "yes", master.IsInGroup ? "auto" : "no"),
        .. master.IsRaftNode ? [("replica-protect-data", "yes", "yes")] : Array.Empty<(string, string, string)>(),
        ("masteruser", source.User ?? "", ""),
        ("masterauth", source.Password ?? "", ""),
    ];
}
