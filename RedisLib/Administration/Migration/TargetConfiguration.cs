using System.Security.Cryptography;
using System.Text;

namespace RedisLib.Administration.Migration;

/// <summary>Saves a promoted target's configuration after removing the source's credentials, which another process may have set.</summary>
internal static class TargetConfiguration
{
    public static async Task SaveAsync(MigrationSide source, ServerState from, MigrationSide target, ServerState to)
    {
        if (to.IsInGroup)
        {
            return;
        }

        if (await target.GetConfigAsync(to.Endpoint, "masterauth", default).ConfigureAwait(false) is { Length: > 0 } password)
        {
            // Keep credentials that the target also accepts, because it needs them for its own failovers.
            var user = await target.GetConfigAsync(to.Endpoint, "masteruser", default).ConfigureAwait(false) is { Length: > 0 } name
                ? name
                : "default";
            if (await HasPasswordAsync(target, to, user, password).ConfigureAwait(false) is false
                && (password == source.Options.Password
                    || await HasPasswordAsync(source, from, user, password).ConfigureAwait(false) is true))
            {
                await target.SendAsync(to.Endpoint, LinkSettings.Set("masterauth", ""), default).ConfigureAwait(false);
                await target.SendAsync(to.Endpoint, LinkSettings.Set("masteruser", ""), default).ConfigureAwait(false);
            }
        }

        await target.SaveRoleAsync(to).ConfigureAwait(false);
    }

    /// <summary>
    /// Returns whether an ACL user has the given password, or null if the query fails. Hashes are compared locally, so the password is not
    /// sent.
    /// </summary>
    private static async Task<bool?> HasPasswordAsync(MigrationSide side, ServerState master, string user, string password)
    {
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(password)));
        var response = await side.SendAsync(master.Endpoint, RedisCommand.Create("ACL", "GETUSER", user), default).ConfigureAwait(false);
        return response is { Error: null, Replies: [var reply] }
            ? !reply.IsNull && reply.AsMap()["passwords"].AsArray().Any(known => known.AsString() == hash)
            : null;
    }
}
