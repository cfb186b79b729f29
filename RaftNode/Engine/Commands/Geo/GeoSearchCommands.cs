using System.Text;
using RaftNode.Commands.Elements;
using RaftNode.Store.Numbers;
using RaftNode.Store.Values;
using RedisLib.Resp;

namespace RaftNode.Commands.Geo;

/// <summary>Implements GEOSEARCH, GEORADIUS, and their variants. See https://redis.io/docs/latest/commands/?group=geo</summary>
internal static class GeoSearchCommands
{
    private const CommandFlags Write = CommandFlags.Write | CommandFlags.DenyOutOfMemory;
    private const KeyUse Reads = KeyUse.ReadOnly | KeyUse.Access;
    private const KeyUse Replaces = KeyUse.Overwrite | KeyUse.Update;
    private const string Complexity = "O(N+log(M)) for N members near the search area and M members in total";
    private const string Unit = "(M | KM | FT | MI)";
    private const string Shape = $"(FROMMEMBER member | FROMLONLAT (longitude:double latitude:double)) ((BYRADIUS radius:double {Unit}) "
        + $"| (BYBOX width:double height:double {Unit}))";
    private const string With = "[WITHCOORD] [WITHDIST] [WITHHASH]";
    private const string Count = "[COUNT count:integer [ANY]]";
    private const string Order = "[ASC | DESC]";
    private const string Store = "[STORE key] [STOREDIST key]";
    private const string Point = $"key longitude:double latitude:double radius:double {Unit} {With} {Count} {Order}";
    private const string Member = $"key member radius:double {Unit} {With} {Count} {Order}";

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("georadius", -6, Write, StoringAfter(6), context => Search(context, GeoSearchForm.Point, mayStore: true))
        {
            Summary = "Query a sorted set representing a geospatial index to fetch members matching a given maximum distance from a point",
            Since = "3.2.0",
            Complexity = Complexity,
            Arguments = $"{Point} {Store}",
        },
        new("georadius_ro", -6, CommandFlags.ReadOnly, KeySpecification.One,
            context => Search(context, GeoSearchForm.Point, mayStore: false))
        {
            Summary = "A read-only variant for GEORADIUS", Since = "3.2.10", Complexity = Complexity,
            Arguments = Point,
        },
        new("georadiusbymember", -5, Write, StoringAfter(5), context => Search(context, GeoSearchForm.Member, mayStore: true))
        {
            Summary = "Query a sorted set representing a geospatial index to fetch members matching a given maximum distance from a member",
            Since = "3.2.0",
            Complexity = Complexity,
            Arguments = $"{Member} {Store}",
        },
        new("georadiusbymember_ro", -5, CommandFlags.ReadOnly, KeySpecification.One,
            context => Search(context, GeoSearchForm.Member, mayStore: false))
        {
            Summary = "A read-only variant for GEORADIUSBYMEMBER", Since = "3.2.10", Complexity = Complexity,
            Arguments = Member,
        },
        new(
            "geosearch",
            -7,
            CommandFlags.ReadOnly,
            KeySpecification.One,
            context => Search(context, GeoSearchForm.Keywords, mayStore: false))
        {
            Summary = "Query a sorted set representing a geospatial index to fetch members inside an area of a box or a circle",
            Since = "6.2.0",
            Complexity = Complexity,
            Arguments = $"key {Shape} {Order} {Count} {With}",
        },
        new("geosearchstore", -8, Write, KeySpecification.Two.WithUse(Replaces, Reads),
            context => Search(context, GeoSearchForm.Keywords, mayStore: true))
        {
            Summary = "Query a sorted set representing a geospatial index to fetch members inside an area of a box or a circle, "
                + "and store the result in another key",
            Since = "6.2.0",
            Complexity = Complexity,
            Arguments = $"destination:key source:key {Shape} {Order} {Count} [STOREDIST]",
        },
    ];

    private static KeySpecification StoringAfter(int position) =>
        new KeySpecification(KeyRange.At(1), KeyRange.After("STORE", position), KeyRange.After("STOREDIST", position))
        {
            Finder = (in request, found) => FindKeys(request, position, found),
        }.WithUse(Reads, Replaces);

    /// <summary>
    /// Finds the source key and every STORE or STOREDIST key. The key ranges alone would match only the first occurrence of each option,
    /// but the command writes to the last one.
    /// </summary>
    private static bool FindKeys(in RespRequest request, int firstOption, List<KeyPosition> found)
    {
        found.Add(new KeyPosition(1, Reads));
        foreach (var word in (ReadOnlySpan<string>)["STORE", "STOREDIST"])
        {
            for (var i = firstOption; i < request.Count - 1; i++)
            {
                if (Ascii.EqualsIgnoreCase(request[i], word))
                {
                    found.Add(new KeyPosition(i + 1, Replaces));
                }
            }
        }

        return true;
    }

    private static void Search(CommandContext context, GeoSearchForm form, bool mayStore)
    {
        var source = context[form == GeoSearchForm.Keywords && mayStore ? 2 : 1];
        if (!ElementCommands.TryFind(context, source, out ZsetValue? zset, isRead: true)
            || !GeoSearchOptions.TryRead(context, form, mayStore, zset, out var options))
        {
            return;
        }

        var matches = zset is { } found ? GeoMatch.Find(found, options) : [];
        if (options.Target > 0)
        {
            StoreMatches(context, options, matches, form == GeoSearchForm.Keywords ? "geosearchstore"u8 : "georadiusstore"u8);
        }
        else
        {
            WriteMatches(context.Reply, options, matches);
        }
    }

    private static void WriteMatches(RespWriter reply, GeoSearchOptions options, ReadOnlySpan<GeoMatch> matches)
    {
        var parts = 1 + (options.WithDistance ? 1 : 0) + (options.WithHash ? 1 : 0) + (options.WithPoint ? 1 : 0);
        reply.WriteArrayHeader(matches.Length);
        foreach (var match in matches)
        {
            if (parts > 1)
            {
                reply.WriteArrayHeader(parts);
            }

            reply.WriteBulkString(match.Member);
            if (options.WithDistance)
            {
                reply.WriteDistance(match.Distance / options.UnitMeters);
            }

            if (options.WithHash)
            {
                reply.WriteInteger((long)match.Score);
            }

            if (options.WithPoint)
            {
                reply.WritePoint(match.Point);
            }
        }
    }

    private static void StoreMatches(
        CommandContext context, GeoSearchOptions options, ReadOnlySpan<GeoMatch> matches, ReadOnlySpan<byte> eventName)
    {
        var key = context[options.Target];
        var members = new RankedSet();
        foreach (var match in matches)
        {
            members.Add(match.Member, GetScore(match, options));
        }

        StoredResult.StoreAndReply(
            context, key, matches.Length, KeyEvents.SortedSet, eventName, changes: matches.Length,
            (in place, target) => ZsetValue.Store(context.Database, place, target, members, context.Settings));
        if (matches.IsEmpty)
        {
            members.Free();
        }

        if (context.Changes > 0)
        {
            Propagate(context, options, matches);
        }
    }

    private static double GetScore(GeoMatch match, GeoSearchOptions options) =>
        options.StoresDistances ? match.Distance / options.UnitMeters : match.Score;

    /// <summary>
    /// Propagates the search result instead of the command. Trigonometric functions can round differently on another machine, which could
    /// change whether a member at the boundary matches.
    /// </summary>
    private static void Propagate(CommandContext context, GeoSearchOptions options, ReadOnlySpan<GeoMatch> matches)
    {
        var key = context[options.Target];
        context.Propagation.AddDelete(key);
        if (matches.IsEmpty)
        {
            return;
        }

        Span<byte> score = stackalloc byte[DoubleText.MaxBytes];
        var request = context.Propagation.Add(2 + (2 * matches.Length));
        request.WriteBulkString("ZADD"u8);
        request.WriteBulkString(key);
        foreach (var match in matches)
        {
            request.WriteBulkString(score[..DoubleText.Format(GetScore(match, options), score)]);
            request.WriteBulkString(match.Member);
        }
    }
}
