using RedisLib;
using RedisLib.Resp;

namespace RedisTopologies.Hosting.Drills.Servers;

/// <summary>Holds a snapshot of a server's settings and users, and restores them as a restart would.</summary>
internal sealed record RuntimeSettings(Dictionary<string, string> Settings, string[] Users)
{
    public static async Task<RuntimeSettings> ReadAsync(Func<RedisCommand, Task<RespValue>> execute)
    {
        try
        {
            var settings = (await execute(RedisCommand.Create("CONFIG", "GET", "*")).ConfigureAwait(false)).AsMap();
            var users = (await execute(RedisCommand.Create("ACL", "USERS")).ConfigureAwait(false)).AsArray();
            return new(settings.ToDictionary(one => one.Key, one => one.Value.AsString()), [.. users.Select(user => user.AsString())]);
        }
        catch (RedisServerException)
        {
            // The server has disabled these commands, so an app can't change the settings or the users, and there is nothing to restore.
            return new([], []);
        }
    }

    public async Task RestoreAsync(Func<RedisCommand, Task<RespValue>> execute)
    {
        var current = await ReadAsync(execute).ConfigureAwait(false);
        foreach (var (name, value) in Settings.Except(current.Settings).Where(setting => setting.Key is not ("replicaof" or "slaveof")))
        {
            await execute(RedisCommand.Create("CONFIG", "SET", name, value)).ConfigureAwait(false);
        }

        foreach (var user in current.Users.Except(Users))
        {
            await execute(RedisCommand.Create("ACL", "DELUSER", user)).ConfigureAwait(false);
        }
    }
}
