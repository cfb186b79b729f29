using RedisLib.Connections;

namespace RedisLib.Administration.Migration;

/// <summary>The settings with which the target signs in at the source. The former ones come back, for the target's own failovers.</summary>
internal sealed class LinkSettings(RedisOptions source, MigrationSide target)
{
    private readonly Dictionary<(RedisEndpoint Server, string Name), string> _former = [];

    /// <summary>Sets them on the head, and on all members of a group that answer, since any of them may become the leader.</summary>
    public async Task ApplyAsync(ServerState head, CancellationToken cancellationToken)
    {
        foreach (var server in head.IsInGroup ? target.Options.Endpoints : [head.Endpoint])
        {
            foreach (var (name, value, usual) in Wanted(head))
            {
                var present = await target.SettingAsync(server, name, cancellationToken).ConfigureAwait(false);
                if ((present ?? usual) == value)
                {
                    continue;
                }

                _former.TryAdd((server, name), present ?? usual);
                try
                {
                    await target.RunAsync(server, Set(name, value), cancellationToken).ConfigureAwait(false);
                }
                catch (RedisAdministrationException failure) when (failure.InnerException is RedisConnectionException)
                {
                    // The wait for the link sets them again.
                    break;
                }
            }
        }
    }

    /// <summary>Sets the former values on the servers that answer. The others get them from their files when they start.</summary>
    public async Task RestoreAsync()
    {
        await SendAsync(_former).ConfigureAwait(false);
        _former.Clear();
    }

    /// <summary>
    /// Gives a standalone target its own credentials back before a switch, and returns whether it had others. The established link doesn't
    /// need them, and a process that recovers the switch saves the target's configuration without knowing the former values.
    /// </summary>
    public async Task<bool> RestoreCredentialsAsync(ServerState head)
    {
        var credentials = _former.Where(one => !head.IsInGroup && one.Key.Name is ("masteruser" or "masterauth")).ToArray();
        await SendAsync(credentials).ConfigureAwait(false);
        return credentials.Length > 0;
    }

    public static RedisCommand Set(string name, string value) => RedisCommand.Create("CONFIG", "SET", name, value);

    private Task<NodeAnswer[]> SendAsync(IEnumerable<KeyValuePair<(RedisEndpoint Server, string Name), string>> settings) =>
        Task.WhenAll(settings.Select(one => target.AskAsync(one.Key.Server, Set(one.Key.Name, one.Value), CancellationToken.None)));

    /// <summary>A group has a setting of its own for TLS, since tls-replication also switches the links between its members.</summary>
    private (string Name, string Value, string Default)[] Wanted(ServerState head) =>
    [
        (head.IsInGroup ? "raft.import-tls" : "tls-replication", source.Tls is null ? "no" : "yes", head.IsInGroup ? "auto" : "no"),
        .. head.IsRaftNode ? [("replica-protect-data", "yes", "yes")] : Array.Empty<(string, string, string)>(),
        ("masteruser", source.User ?? "", ""),
        ("masterauth", source.Password ?? "", ""),
    ];
}
