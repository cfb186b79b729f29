using RaftNode.Commands.Elements;
using RaftNode.Store.Tables;
using RaftNode.Store.Values;

namespace RaftNode.Commands.Sets;

/// <summary>Implements set intersection, union, and difference. See https://redis.io/docs/latest/commands/?group=set</summary>
internal static class SetAlgebraCommands
{
    private const CommandFlags Write = CommandFlags.Write | CommandFlags.DenyOutOfMemory;

    private delegate void SetOperation(IReadOnlyList<SetValue?> sets, ElementAction action);

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("sdiff", -2, CommandFlags.ReadOnly, KeySpecification.All, context => Reply(context, Difference))
        {
            Summary = "Subtract multiple sets", Since = "1.0.0", Complexity = "O(N) where N is the total number of members in all sets",
            Arguments = "key...",
            Tips = ["nondeterministic_output_order"],
        },
        new("sdiffstore", -3, Write, KeySpecification.OneAndAll.WithUse(KeyUse.Overwrite | KeyUse.Update, KeyUse.ReadOnly | KeyUse.Access),
            context => Store(context, Difference, "sdiffstore"u8))
        {
            Summary = "Subtract multiple sets and store the resulting set in a key", Since = "1.0.0",
            Complexity = "O(N) where N is the total number of members in all sets",
            Arguments = "destination:key key...",
        },
        new("sinter", -2, CommandFlags.ReadOnly, KeySpecification.All, context => Reply(context, Intersection))
        {
            Summary = "Intersect multiple sets", Since = "1.0.0",
            Complexity = "O(N*M) where N is the size of the smallest set and M is the number of sets",
            Arguments = "key...",
            Tips = ["nondeterministic_output_order"],
        },
        new("sintercard", -3, CommandFlags.ReadOnly, KeySpecification.Counted, CountIntersection)
        {
            Summary = "Intersect multiple sets and return the cardinality of the result", Since = "7.0.0",
            Complexity = "O(N*M) where N is the size of the smallest set and M is the number of sets",
            Arguments = "numkeys:integer key... [LIMIT limit:integer]",
        },
        new("sinterstore", -3, Write, KeySpecification.OneAndAll.WithUse(KeyUse.ReadWrite | KeyUse.Update, KeyUse.ReadOnly | KeyUse.Access),
            context => Store(context, Intersection, "sinterstore"u8))
        {
            Summary = "Intersect multiple sets and store the resulting set in a key", Since = "1.0.0",
            Complexity = "O(N*M) where N is the size of the smallest set and M is the number of sets",
            Arguments = "destination:key key...",
        },
        new("sunion", -2, CommandFlags.ReadOnly, KeySpecification.All, context => Reply(context, Union))
        {
            Summary = "Add multiple sets", Since = "1.0.0", Complexity = "O(N) where N is the total number of members in all sets",
            Arguments = "key...",
            Tips = ["nondeterministic_output_order"],
        },
        new("sunionstore", -3, Write, KeySpecification.OneAndAll.WithUse(KeyUse.Overwrite | KeyUse.Update, KeyUse.ReadOnly | KeyUse.Access),
            context => Store(context, Union, "sunionstore"u8))
        {
            Summary = "Add multiple sets and store the resulting set in a key", Since = "1.0.0",
            Complexity = "O(N) where N is the total number of members in all sets",
            Arguments = "destination:key key...",
        },
    ];

    private static void Intersection(IReadOnlyList<SetValue?> sets, ElementAction action)
    {
        if (sets.Any(set => set is null))
        {
            return;
        }

        var bySize = OrderBySize(sets);
        bySize[0].ForEach((member, _) =>
        {
            if (AllContain(bySize, member))
            {
                action(member, default);
            }
        });
    }

    /// <summary>
    /// Orders the sets by size, smallest first. An intersection iterates over the smallest set, and testing the smaller sets first rejects
    /// nonmembers sooner.
    /// </summary>
    private static SetValue[] OrderBySize(IReadOnlyList<SetValue?> sets) => [.. sets.Select(set => set!.Value).OrderBy(set => set.Count)];

    /// <summary>Returns whether a member of the first set is also in all the other sets.</summary>
    private static bool AllContain(SetValue[] sets, ReadOnlySpan<byte> member)
    {
        for (var i = 1; i < sets.Length; i++)
        {
            if (!sets[i].Contains(member))
            {
                return false;
            }
        }

        return true;
    }

    private static void Union(IReadOnlyList<SetValue?> sets, ElementAction action)
    {
        var seen = new HashSet<byte[]>(BytesComparer.Instance);
        foreach (var set in sets)
        {
            set?.ForEach((member, _) =>
            {
                if (seen.Add(member.ToArray()))
                {
                    action(member, default);
                }
            });
        }
    }

    private static void Difference(IReadOnlyList<SetValue?> sets, ElementAction action) =>
        sets[0]?.ForEach((member, _) =>
        {
            for (var i = 1; i < sets.Count; i++)
            {
                if (sets[i] is { } other && other.Contains(member))
                {
                    return;
                }
            }

            action(member, default);
        });

    private static void Reply(CommandContext context, SetOperation operation)
    {
        if (!TryFindAll(context, first: 1, context.Count - 1, out var sets))
        {
            return;
        }

        var members = GetMembers(sets, operation);
        context.Reply.WriteSetHeader(members.Count);
        foreach (var member in members)
        {
            context.Reply.WriteBulkString(member);
        }
    }

    private static void Store(CommandContext context, SetOperation operation, ReadOnlySpan<byte> name)
    {
        if (!TryFindAll(context, first: 2, context.Count - 2, out var sets))
        {
            return;
        }

        // Compute the full result before overwriting the destination, because the destination may also be a source.
        var members = GetMembers(sets, operation);
        StoredResult.StoreAndReply(context, context[1], members.Count, KeyEvents.Set, name, changes: 1, (in place, key) =>
        {
            var target = SetValue.Create(context.Database, place, key, context.State.Objects);
            foreach (var member in members)
            {
                target.Add(member, context.Settings);
            }
        });
    }

    private static void CountIntersection(CommandContext context)
    {
        if (!context.TryReadInteger(1, "ERR numkeys should be greater than 0"u8, out var keys))
        {
            return;
        }

        if (keys is <= 0 or > int.MaxValue)
        {
            context.Fail("ERR numkeys should be greater than 0"u8);
            return;
        }

        if (keys > context.Count - 2)
        {
            context.Fail("ERR Number of keys can't be greater than number of args"u8);
            return;
        }

        long limit = 0;
        for (var i = 2 + (int)keys; i < context.Count; i += 2)
        {
            if (!context.Is(i, "LIMIT"u8) || i + 1 == context.Count)
            {
                context.Fail(Errors.Syntax);
                return;
            }

            if (!context.TryReadInteger(i + 1, "ERR LIMIT can't be negative"u8, out limit))
            {
                return;
            }

            if (limit < 0)
            {
                context.Fail("ERR LIMIT can't be negative"u8);
                return;
            }
        }

        if (TryFindAll(context, first: 2, (int)keys, out var sets))
        {
            context.Reply.WriteInteger(CountIntersection(sets, limit == 0 ? long.MaxValue : limit));
        }
    }

    /// <summary>Counts the members of the intersection, stopping at the given limit.</summary>
    private static long CountIntersection(IReadOnlyList<SetValue?> sets, long limit)
    {
        if (sets.Any(set => set is null))
        {
            return 0;
        }

        var count = 0L;
        var bySize = OrderBySize(sets);
        var cursor = 0UL;
        do
        {
            cursor = bySize[0].Scan(cursor, ElementCommands.ScanBatchSize, (member, _) => count += AllContain(bySize, member) ? 1 : 0);
        }
        while (cursor != 0 && count < limit);
        return Math.Min(count, limit);
    }

    private static List<byte[]> GetMembers(IReadOnlyList<SetValue?> sets, SetOperation operation)
    {
        var members = new List<byte[]>();
        operation(sets, (member, _) => members.Add(member.ToArray()));
        return members;
    }

    private static bool TryFindAll(CommandContext context, int first, int count, out IReadOnlyList<SetValue?> sets)
    {
        var found = new SetValue?[count];
        sets = found;
        for (var i = 0; i < count; i++)
        {
            if (!ElementCommands.TryFind(context, context[first + i], out found[i], isRead: true))
            {
                return false;
            }
        }

        return true;
    }
}
