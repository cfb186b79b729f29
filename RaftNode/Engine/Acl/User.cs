using System.Collections.Immutable;
using RaftNode.Commands;
using RedisLib.Resp;

namespace RaftNode.Acl;

/// <summary>Represents an immutable ACL user.</summary>
/// <param name="Name">The user name, encoded as described in <see cref="AclText"/>.</param>
/// <param name="Selectors">The user's root permissions, followed by any additional selectors.</param>
internal sealed record User(string Name, ImmutableArray<Selector> Selectors)
{
    public const string DefaultName = "default";

    /// <summary>Gets the default user of an unconfigured server, which has all permissions and requires no password.</summary>
    public static User Default { get; } =
        new(DefaultName, [new Selector { Commands = CommandRules.All, HasAllKeys = true, HasAllChannels = true }])
        {
            IsEnabled = true, Passwords = Passwords.NoPass,
        };

    public bool IsEnabled { get; init; }

    public Passwords Passwords { get; init; } = Passwords.None;

    /// <summary>
    /// Gets the payload sanitization flag: <c>sanitize-payload</c>, <c>skip-sanitize-payload</c>, or empty. The flag is for display only,
    /// because RESTORE validates every payload.
    /// </summary>
    public string SanitizeFlag { get; init; } = "";

    public bool IsUnrestricted => Selectors.Any(static selector => selector.IsUnrestricted);

    public string[] Flags => AclText.Split($"{(IsEnabled ? "on" : "off")} {(Passwords.IsNoPass ? "nopass" : "")} {SanitizeFlag}");

    /// <summary>
    /// Gets the user's definition in the format of ACL LIST and ACL files. <see cref="RuleParser"/> can recreate the user from it.
    /// </summary>
    public string Line => string.Join(' ', (string[])
    [
        "user", Name, .. Flags, .. Passwords.Hashes.Select(hash => $"#{hash}"),
        .. Selectors.Select((selector, index) => index == 0 ? $"{selector}" : $"({selector})"),
    ]);

    public bool Accepts(ReadOnlySpan<byte> password) => Passwords.Verify(password) && IsEnabled;

    /// <summary>Checks whether the user has permission to run a request.</summary>
    /// <param name="command">The command being run.</param>
    /// <param name="request">The request to check.</param>
    /// <param name="keys">A reusable buffer for the request's key positions.</param>
    /// <param name="database">The database that is selected when the request runs.</param>
    /// <returns>
    /// <see langword="null"/> if the request is allowed; otherwise, the denial from the selector that came closest to allowing it.
    /// </returns>
    public Denial? Check(Command command, in RespRequest request, List<KeyPosition> keys, int database)
    {
        if ((command.Flags & (CommandFlags.NoAuthentication | CommandFlags.AnyUser)) != CommandFlags.None)
        {
            return null;
        }

        FindKeys(command, request, keys);
        var closest = new Denial(PermissionKind.Database, command);
        foreach (var selector in Selectors)
        {
            if (selector.Check(command, request, keys, database) is not { } denial)
            {
                return null;
            }

            closest = denial.IsLaterThan(closest) ? denial : closest;
        }

        return closest;
    }

    /// <summary>Determines whether any selector both allows the request and grants read access to all keys.</summary>
    public bool CanReadAllKeys(Command command, RespRequest request, int database)
    {
        var keys = new List<KeyPosition>();
        FindKeys(command, request, keys);
        return Selectors.Any(selector => selector.ReadsAllKeys && selector.Check(command, request, keys, database) is null);
    }

    public bool CanRead(ReadOnlySpan<byte> key)
    {
        foreach (var selector in Selectors)
        {
            if (selector.AllowsKey(key, KeyUse.Access))
            {
                return true;
            }
        }

        return false;
    }

    public bool CanSubscribe(byte[] channel, bool isPattern) => Selectors.Any(selector => selector.AllowsChannel(channel, isPattern));

    private static void FindKeys(Command command, in RespRequest request, List<KeyPosition> keys)
    {
        keys.Clear();
        if (!command.Accepts(request.Count) || !command.Keys.TryFind(request, keys))
        {
            // Skip the key checks. The command rejects an invalid key count itself before it accesses any key.
            keys.Clear();
        }
    }
}
