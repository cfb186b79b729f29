using RaftNode.Commands.Elements;
using RaftNode.Store.Numbers;
using RaftNode.Store.Values;

namespace RaftNode.Commands.SortedSets;

/// <summary>Implements ZADD and ZINCRBY. See https://redis.io/docs/latest/commands/zadd/</summary>
internal static class AddCommands
{
    private const CommandFlags Write = CommandFlags.Write | CommandFlags.DenyOutOfMemory | CommandFlags.Fast;

    /// <summary>The maximum number of scores to allocate on the stack.</summary>
    private const int MaxScoresOnStack = 16;

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("zadd", -4, Write, KeySpecification.One, context => Add(context, increments: false))
        {
            Summary = "Add one or more members to a sorted set, or update its score if it already exists",
            Since = "1.2.0",
            Complexity = "O(log(N)) per member, where N is the size of the sorted set",
            Arguments = "key [NX | XX] [GT | LT] [CH] [INCR] (score:double member)...",
        },
        new("zincrby", 4, Write, KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Access | KeyUse.Update),
            context => Add(context, increments: true))
        {
            Summary = "Increment the score of a member in a sorted set", Since = "1.2.0",
            Complexity = "O(log(N)) where N is the size of the sorted set",
            Arguments = "key increment:integer member",
        },
    ];

    private static void Add(CommandContext context, bool increments)
    {
        if (!AddOptions.TryRead(context, increments, out var options))
        {
            return;
        }

        // Parse all scores first, so that an invalid score doesn't leave the command partially applied.
        var count = (context.Count - options.First) / 2;
        var scores = count <= MaxScoresOnStack ? stackalloc double[MaxScoresOnStack] : new double[count];
        for (var i = 0; i < count; i++)
        {
            if (!DoubleText.TryParse(context[options.First + (2 * i)], out scores[i]))
            {
                context.Fail(Errors.NotAFloat);
                return;
            }
        }

        if (ElementCommands.TryFind(context, context[1], out ZsetValue? found))
        {
            Add(context, options, found, scores[..count]);
        }
    }

    /// <summary>Adds members or updates their scores, and writes the reply.</summary>
    /// <param name="context">The command context.</param>
    /// <param name="options">The parsed options.</param>
    /// <param name="found">The sorted set, or null if the key doesn't exist.</param>
    /// <param name="scores">The score for each member.</param>
    /// <param name="argumentsPerMember">The number of arguments per member. The member name is the last of these arguments.</param>
    public static void Add(
        CommandContext context, in AddOptions options, ZsetValue? found, ReadOnlySpan<double> scores, int argumentsPerMember = 2)
    {
        var changes = default(AddedScores);
        if (found is not null || !options.OnlyExisting)
        {
            var zset = found ?? ZsetValue.Create(context.Database, context.Database.Locate(context[1]), context[1], context.State.Objects);
            for (var i = 0; i < scores.Length; i++)
            {
                if (!TrySet(context, options, zset, context[options.First + (argumentsPerMember * (i + 1)) - 1], scores[i], ref changes))
                {
                    return;
                }
            }
        }

        if (changes.Added + changes.Changed > 0)
        {
            context.Changed(context[1], KeyEvents.SortedSet, options.IsIncrement ? "zincr"u8 : "zadd"u8, changes.Added + changes.Changed);
        }

        Reply(context, options, changes);
    }

    /// <summary>
    /// Sets one member's score if the options allow it. If the resulting score is NaN, replies with an error and returns false.
    /// </summary>
    private static bool TrySet(
        CommandContext context, in AddOptions options, ZsetValue zset, ReadOnlySpan<byte> member, double score, ref AddedScores changes)
    {
        var place = zset.Find(member);
        if (!options.Allows(place))
        {
            return true;
        }

        // For a new member, use the increment as is. Adding it to 0 would turn -0 into 0.
        score = options.IsIncrement && place.IsFound ? score + place.Score : score;
        if (double.IsNaN(score))
        {
            context.Fail("ERR resulting score is not a number (NaN)"u8);
            return false;
        }

        if (place.IsFound && !options.Allows(place.Score, score))
        {
            return true;
        }

        changes.Last = score;
        if (!place.IsFound)
        {
            zset.Add(place, member, score, context.Settings);
            changes.Added++;
        }
        else if (score != place.Score)
        {
            zset.SetScore(place, member, score);
            changes.Changed++;
        }

        return true;
    }

    private static void Reply(CommandContext context, in AddOptions options, AddedScores changes)
    {
        if (!options.IsIncrement)
        {
            context.Reply.WriteInteger(options.CountsChanged ? changes.Added + changes.Changed : changes.Added);
        }
        else if (changes.Last is { } score)
        {
            context.Reply.WriteScore(score);
        }
        else
        {
            context.Reply.WriteNull();
        }
    }

    /// <summary>Accumulates the results of a ZADD request.</summary>
    private struct AddedScores
    {
        /// <summary>The number of members that were added.</summary>
        public int Added;

        /// <summary>The number of existing members whose score changed.</summary>
        public int Changed;

        /// <summary>The resulting score of the last member that met the conditions, or null if no member did.</summary>
        public double? Last;
    }
}
