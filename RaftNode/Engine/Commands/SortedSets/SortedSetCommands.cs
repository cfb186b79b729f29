using RaftNode.Commands.Elements;
using RaftNode.Store.Numbers;
using RaftNode.Store.Values;

namespace RaftNode.Commands.SortedSets;

/// <summary>
/// Implements the basic sorted set commands, such as ZSCORE, ZRANK, and ZREM. See https://redis.io/docs/latest/commands/?group=sorted-set
/// </summary>
internal static class SortedSetCommands
{
    private const CommandFlags Read = CommandFlags.ReadOnly | CommandFlags.Fast;

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("zcard", 2, Read, KeySpecification.One.WithUse(KeyUse.ReadOnly), ElementCommands.Count<ZsetValue>)
        {
            Summary = "Get the number of members in a sorted set", Since = "1.2.0", Complexity = "O(1)",
            Arguments = "key",
        },
        new("zmscore", -3, Read, KeySpecification.One, GetScores)
        {
            Summary = "Get the score associated with the given members in a sorted set", Since = "6.2.0",
            Complexity = "O(N) where N is the number of specified members",
            Arguments = "key member...",
        },
        new("zrandmember", -2, CommandFlags.ReadOnly, KeySpecification.One, PickMembers)
        {
            Summary = "Get one or multiple random elements from a sorted set", Since = "6.2.0",
            Complexity = "O(N) where N is the number of members returned",
            Arguments = "key [count:integer [WITHSCORES]]",
            Tips = ["nondeterministic_output"],
        },
        new("zrank", -3, Read, KeySpecification.One, context => GetRank(context, isReverse: false))
        {
            Summary = "Determine the index of a member in a sorted set", Since = "2.0.0",
            Complexity = "O(log(N)) where N is the size of the sorted set",
            Arguments = "key member [WITHSCORE]",
        },
        new("zrem", -3, CommandFlags.Write | CommandFlags.Fast, KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Delete), Remove)
        {
            Summary = "Remove one or more members from a sorted set", Since = "1.2.0",
            Complexity = "O(log(N)) per member, where N is the size of the sorted set",
            Arguments = "key member...",
        },
        new("zrevrank", -3, Read, KeySpecification.One, context => GetRank(context, isReverse: true))
        {
            Summary = "Determine the index of a member in a sorted set, with scores ordered from high to low",
            Since = "2.0.0",
            Complexity = "O(log(N)) where N is the size of the sorted set",
            Arguments = "key member [WITHSCORE]",
        },
        new("zscan", -3, CommandFlags.ReadOnly, KeySpecification.One, ElementCommands.Scan<ZsetValue>)
        {
            Summary = "Incrementally iterate sorted sets elements and associated scores", Since = "2.8.0",
            Complexity = "O(1) per call, O(N) for a full iteration",
            Arguments = "key cursor:integer [MATCH pattern:pattern] [COUNT count:integer] [NOSCORES]",
            Tips = ["nondeterministic_output"],
        },
        new("zscore", 3, Read, KeySpecification.One, GetScore)
        {
            Summary = "Get the score associated with the given member in a sorted set", Since = "1.2.0", Complexity = "O(1)",
            Arguments = "key member",
        },
    ];

    private static void GetScore(CommandContext context)
    {
        if (ElementCommands.TryFind(context, context[1], out ZsetValue? found))
        {
            ReplyScore(context, found, context[2]);
        }
    }

    private static void GetScores(CommandContext context)
    {
        if (!ElementCommands.TryFind(context, context[1], out ZsetValue? found))
        {
            return;
        }

        context.Reply.WriteArrayHeader(context.Count - 2);
        for (var i = 2; i < context.Count; i++)
        {
            ReplyScore(context, found, context[i]);
        }
    }

    private static void ReplyScore(CommandContext context, ZsetValue? found, ReadOnlySpan<byte> member)
    {
        if (found is { } zset && zset.Find(member) is { IsFound: true } place)
        {
            context.Reply.WriteScore(place.Score);
        }
        else
        {
            context.Reply.WriteNull();
        }
    }

    private static void GetRank(CommandContext context, bool isReverse)
    {
        var withScore = context.Count > 3;
        if (context.Count > 4 || (withScore && !context.Is(3, "WITHSCORE"u8)))
        {
            context.Fail(context.Count > 4 ? Errors.GetBytes(Errors.WrongArity(context.Command.Name)) : Errors.Syntax);
            return;
        }

        if (!ElementCommands.TryFind(context, context[1], out ZsetValue? found))
        {
            return;
        }

        if (found is { } zset && zset.Find(context[2]) is { IsFound: true } place)
        {
            var rank = isReverse ? zset.Count - 1 - zset.GetRank(place) : zset.GetRank(place);
            if (withScore)
            {
                context.Reply.WriteArrayHeader(2);
                context.Reply.WriteInteger(rank);
                context.Reply.WriteScore(place.Score);
            }
            else
            {
                context.Reply.WriteInteger(rank);
            }
        }
        else if (withScore)
        {
            context.Reply.WriteNullArray();
        }
        else
        {
            context.Reply.WriteNull();
        }
    }

    private static void Remove(CommandContext context) => ElementCommands.Remove<ZsetValue>(context, KeyEvents.SortedSet, "zrem"u8);

    private static void PickMembers(CommandContext context) =>
        RandomElements.Reply<ZsetValue>(context, "WITHSCORES"u8, static (reply, text) => reply.WriteScore(DoubleText.Parse(text)));
}
