using System.Collections.Immutable;
using RaftNode.Commands;
using RedisLib.Resp;

namespace RaftNode.Acl;

/// <summary>An ACL user. A change makes a new one.</summary>
/// <param name="Name">The name, as <see cref="AclText"/>.</param>
/// <param name="Selectors">The user's own rules, then those in parentheses.</param>
internal sealed record User(string Name, ImmutableArray<Selector> Selectors)
{
    public const string DefaultName = "default";

    /// <summary>The default user of a server without settings.</summary>
    public static User Open { get; } =
        new(DefaultName, [new Selector { Commands = CommandRules.All, HasAllKeys = true, HasAllChannels = true }])
        {
            IsEnabled = true, Passwords = Passwords.Waived,
        };

    public bool IsEnabled { get; init; }

    public Passwords Passwords { get; init; } = Passwords.None;

    /// <summary><c>sanitize-payload</c>, <c>skip-sanitize-payload</c> or empty. It is only shown: RESTORE checks every payload.</summary>
    public string Sanitizing { get; init; } = "";

    public bool IsUnrestricted => Selectors.Any(static selector => selector.IsUnrestricted);

    /// <summary>Whether it has a rule that nodes of peer protocol 3 can't parse.</summary>
    public bool NeedsUpgradedGroup =>
        Selectors.Any(static selector => selector.Databases is not null || selector.Commands.NameAbsentCategory);

    public string[] Flags => AclText.WordsOf($"{(IsEnabled ? "on" : "off")} {(Passwords.AreWaived ? "nopass" : "")} {Sanitizing}");

    /// <summary>The line of ACL LIST and of files, from which <see cref="RuleReader"/> makes the same user.</summary>
    public string Line => string.Join(' ', (string[])
    [
        "user", Name, .. Flags, .. Passwords.Hashes.Select(hash => $"#{hash}"),
        .. Selectors.Select((selector, index) => index == 0 ? $"{selector}" : $"({selector})"),
    ]);

    public bool Accepts(ReadOnlySpan<byte> password) => Passwords.Accept(password) && IsEnabled;

    /// <summary>Returns the right that a request lacks in the selector that comes closest, or null.</summary>
    /// <param name="command">The command of the request.</param>
    /// <param name="request">The request.</param>
    /// <param name="keys">A buffer for the keys.</param>
    /// <param name="database">The database that is selected when the request runs.</param>
    public Denial? Judge(Command command, in RespRequest request, List<KeyPosition> keys, int database)
    {
        if ((command.Flags & (CommandFlags.NoAuthentication | CommandFlags.AnyUser)) != CommandFlags.None)
        {
            return null;
        }

        FindKeys(command, request, keys);
        var closest = new Denial(Right.Database, command);
        foreach (var selector in Selectors)
        {
            if (selector.Judge(command, request, keys, database) is not { } denial)
            {
                return null;
            }

            closest = denial.IsLaterThan(closest) ? denial : closest;
        }

        return closest;
    }

    /// <summary>Whether a selector that allows a request may also read keys that the request does not name.</summary>
    public bool MayReadAllKeys(Command command, RespRequest request, int database)
    {
        var keys = new List<KeyPosition>();
        FindKeys(command, request, keys);
        return Selectors.Any(selector => selector.ReadsAllKeys && selector.Judge(command, request, keys, database) is null);
    }

    public bool MayRead(ReadOnlySpan<byte> key)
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

    public bool MaySubscribe(byte[] channel, bool isPattern) => Selectors.Any(selector => selector.AllowsChannel(channel, isPattern));

    private static void FindKeys(Command command, in RespRequest request, List<KeyPosition> keys)
    {
        keys.Clear();
        if (!command.Accepts(request.Count) || !command.Keys.TryFind(request, keys))
        {
            // The command refuses a wrong number of keys itself, before it touches any.
            keys.Clear();
        }
    }
}
