using System.Collections.Immutable;
using RaftNode.Commands;
using RaftNode.Commands.Keys;
using RedisLib.Resp;

namespace RaftNode.Acl;

/// <summary>
/// Represents an ACL selector, which is a set of command, key, channel, and database permissions. A request is allowed only if a single
/// selector permits all of it.
/// </summary>
internal sealed record Selector
{
    public CommandRules Commands { get; init; } = CommandRules.None;

    public bool HasAllKeys { get; init; }

    public ImmutableArray<KeyPattern> Keys { get; init; } = [];

    public bool HasAllChannels { get; init; }

    public ImmutableArray<byte[]> Channels { get; init; } = [];

    /// <summary>Gets the allowed databases, or <see langword="null"/> if all databases are allowed.</summary>
    public DatabaseRule? Databases { get; init; }

    public bool IsUnrestricted => Commands.AllowsAll && HasAllKeys && HasAllChannels && Databases is null;

    public bool ReadsAllKeys => HasAllKeys || Keys.Any(static pattern => pattern is { Reads: true, MatchesAll: true });

    public string KeyRules => HasAllKeys ? "~*" : string.Join(' ', Keys);

    public string ChannelRules => HasAllChannels ? "&*" : string.Join(' ', Channels.Select(channel => $"&{AclText.Decode(channel)}"));

    /// <summary>
    /// Checks a request against this selector. Returns the first denial, or <see langword="null"/> if the request is allowed.
    /// </summary>
    public Denial? Check(Command command, in RespRequest request, List<KeyPosition> keys, int database)
    {
        if (Databases?.Check(command, request, database) is { } denial)
        {
            return denial;
        }

        if (!Commands.Allows(command, request))
        {
            return new Denial(PermissionKind.Command, command);
        }

        foreach (var (position, use) in keys)
        {
            if ((use & KeyUse.NotKey) == KeyUse.Default && !AllowsKey(request[position], use))
            {
                return new Denial(PermissionKind.Key, command, position);
            }
        }

        for (var (position, last) = (1, GetLastChannelIndex(command, request)); position <= last; position++)
        {
            if (!AllowsChannel(request[position], isPattern: command.Name == "psubscribe"))
            {
                return new Denial(PermissionKind.Channel, command, position);
            }
        }

        return null;
    }

    public bool AllowsKey(ReadOnlySpan<byte> key, KeyUse use)
    {
        foreach (var pattern in Keys)
        {
            if (pattern.Grants(use) && Glob.Matches(pattern.Glob, key))
            {
                return true;
            }
        }

        return HasAllKeys;
    }

    /// <summary>
    /// Determines whether a channel can be accessed. A PSUBSCRIBE pattern must be identical to one of the allowed patterns.
    /// </summary>
    public bool AllowsChannel(ReadOnlySpan<byte> channel, bool isPattern)
    {
        foreach (var pattern in Channels)
        {
            if (isPattern ? channel.SequenceEqual(pattern) : Glob.Matches(pattern, channel))
            {
                return true;
            }
        }

        return HasAllChannels;
    }

    public override string ToString() =>
        string.Join(' ', AclText.Split($"{KeyRules} {(HasAllChannels ? "" : "resetchannels")} {ChannelRules} {Databases} {Commands}"));

    private static int GetLastChannelIndex(Command command, in RespRequest request) => command.Name switch
    {
        "publish" or "spublish" => Math.Min(1, request.Count - 1),
        "subscribe" or "ssubscribe" or "psubscribe" => request.Count - 1,
        _ => 0,
    };
}
