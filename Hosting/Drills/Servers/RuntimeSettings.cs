using RedisLib;
using RedisLib.Resp;

namespace RedisTopologies.Hosting.Drills.Servers;

/// <summary>Remembers the settings and users with which a server started, and restores them as a restart would.</summary>
internal sealed class RuntimeSettings
{
    private Dictionary<string, string> _settings = [];
    private string[] _users = [];

    public async Task SaveAsync(Func<RedisCommand, Task<RespValue>> execute) =>
        (_settings, _users) = await ReadAsync(execute).ConfigureAwait(false);

    public async Task RestoreAsync(Func<RedisCommand, Task<RespValue>> execute)
    {
        var (settings, users) = await ReadAsync(execute).ConfigureAwait(false);
        foreach (var (name, value) in _settings.Except(settings).Where(setting => setting.Key is not ("replicaof" or "slaveof")))
        {
            await execute(RedisCommand.Create("CONFIG", "SET", name, value)).ConfigureAwait(false);
        }

        foreach (var user in users.Except(_users))
        {
            await execute(RedisCommand.Create("ACL", "DELUSER", user)).ConfigureAwait(false);
        }
    }

    private static async Task<(Dictionary<string, string> Settings, string[] Users)> ReadAsync(
        Func<RedisCommand, Task<RespValue>> execute)
    {
        try
        {
            var settings = (await execute(RedisCommand.Create("CONFIG", "GET", "*")).ConfigureAwait(false)).AsMap();
            var users = (await execute(RedisCommand.Create("ACL", "USERS")).ConfigureAwait(false)).AsArray();
            return (settings.ToDictionary(one => one.Key, one => one.Value.AsString()), [.. users.Select(user => user.AsString())]);
        }
        catch (RedisServerException)
        {
            // The commands are disabled, so an app can't change these either.
            return ([], []);
        }
    }
}
