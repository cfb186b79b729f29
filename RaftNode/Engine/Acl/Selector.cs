using System.Collections.Immutable;
using RaftNode.Commands;
using RaftNode.Commands.Keys;
using RedisLib.Resp;

namespace RaftNode.Acl;

/// <summary>A set of commands, keys, channels and databases. One selector has to allow a whole request.</summary>
internal sealed record Selector
{
    public CommandRules Commands { get; init; } = CommandRules.None;

    public bool HasAllKeys { get; init; }

    public ImmutableArray<KeyPattern> Keys { get; init; } = [];

    public bool HasAllChannels { get; init; }

    public ImmutableArray<byte[]> Channels { get; init; } = [];

    /// <summary>The allowed databases, or null for all.</summary>
    public DatabaseRule? Databases { get; init; }

    public bool IsUnrestricted => Commands.AllowAll && HasAllKeys && HasAllChannels && Databases is null;

    public bool ReadsAllKeys => HasAllKeys || Keys.Any(static pattern => pattern is { Reads: true, MatchesAll: true });

    public string KeyRules => HasAllKeys ? "~*" : string.Join(' ', Keys);

    public string ChannelRules => HasAllChannels ? "&*" : string.Join(' ', Channels.Select(channel => $"&{AclText.Decode(channel)}"));

    /// <summary>Returns the first right that a request with these keys lacks in the selected database, or null.</summary>
    public Denial? Judge(Command command, in RespRequest request, List<KeyPosition> keys, int database)
    {
        if (Databases?.Judge(command, request, database) is { } denial)
        {
            return denial;
        }

        if (!Commands.Allow(command, request))
        {
            return new Denial(Right.Command, command);
        }

        foreach (var (position, use) in keys)
        {
            if ((use & KeyUse.NotKey) == KeyUse.Usual && !AllowsKey(request[position], use))
            {
                return new Denial(Right.Key, command, position);
            }
        }

        for (var (position, last) = (1, LastChannelOf(command, request)); position <= last; position++)
        {
            if (!AllowsChannel(request[position], isPattern: command.Name == "psubscribe"))
            {
                return new Denial(Right.Channel, command, position);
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

    /// <summary>A pattern of PSUBSCRIBE has to be the very pattern of a rule.</summary>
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
        string.Join(' ', AclText.WordsOf($"{KeyRules} {(HasAllChannels ? "" : "resetchannels")} {ChannelRules} {Databases} {Commands}"));

    private static int LastChannelOf(Command command, in RespRequest request) => command.Name switch
    {
        "publish" or "spublish" => Math.Min(1, request.Count - 1),
        "subscribe" or "ssubscribe" or "psubscribe" => request.Count - 1,
        _ => 0,
    };
}
