using RaftNode.Commands.Elements;
using RaftNode.Commands.SortedSets;
using RaftNode.Store.Values;

namespace RaftNode.Commands.Geo;

/// <summary>
/// Implements GEOADD, GEODIST, GEOHASH, and GEOPOS. Coordinates are stored as geohash scores in a sorted set. See
/// https://redis.io/docs/latest/commands/?group=geo
/// </summary>
internal static class GeoCommands
{
    /// <summary>
    /// The number of geohash characters that carry data (50 of the 52 bits). Redis appends an eleventh character, which is always <c>0</c>.
    /// </summary>
    private const int HashCharacters = 10;
    private const int BitsInCharacter = 5;
    private const double PoleLatitude = 90;

    /// <summary>The maximum number of scores to allocate on the stack.</summary>
    private const int MaxScoresOnStack = 16;

    /// <summary>The number of GEOADD arguments per member: longitude, latitude, and name.</summary>
    private const int ArgumentsPerMember = 3;

    private static ReadOnlySpan<byte> HashAlphabet => "0123456789bcdefghjkmnpqrstuvwxyz"u8;

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("geoadd", -5, CommandFlags.Write | CommandFlags.DenyOutOfMemory, KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Update),
            Add)
        {
            Summary = "Add one or more geospatial items in the geospatial index represented using a sorted set",
            Since = "3.2.0",
            Complexity = "O(log(N)) per member, where N is the size of the sorted set",
            Arguments = "key [NX | XX] [CH] (longitude:double latitude:double member)...",
        },
        new("geodist", -4, CommandFlags.ReadOnly, KeySpecification.One, GetDistance)
        {
            Summary = "Returns the distance between two members of a geospatial index", Since = "3.2.0", Complexity = "O(1)",
            Arguments = "key member1 member2 [M | KM | FT | MI]",
        },
        new("geohash", -2, CommandFlags.ReadOnly, KeySpecification.One, GetHashes)
        {
            Summary = "Returns members of a geospatial index as standard geohash strings", Since = "3.2.0",
            Complexity = "O(N) where N is the number of specified members",
            Arguments = "key member...",
        },
        new("geopos", -2, CommandFlags.ReadOnly, KeySpecification.One, GetPoints)
        {
            Summary = "Returns longitude and latitude of members of a geospatial index", Since = "3.2.0",
            Complexity = "O(N) where N is the number of specified members",
            Arguments = "key member...",
        },
    ];

    private static void Add(CommandContext context)
    {
        var options = AddOptions.ReadGeo(context);
        var argumentCount = context.Count - options.First;
        if (argumentCount == 0 || argumentCount % ArgumentsPerMember != 0 || options.HasConflict)
        {
            context.Fail(Errors.Syntax);
            return;
        }

        var count = argumentCount / ArgumentsPerMember;
        var scores = count <= MaxScoresOnStack ? stackalloc double[MaxScoresOnStack] : new double[count];
        for (var i = 0; i < count; i++)
        {
            if (!GeoUnits.TryReadPoint(context, options.First + (ArgumentsPerMember * i), out var point))
            {
                return;
            }

            scores[i] = GeoCell.Of(point, GeoCell.MaxSteps).FirstScore;
        }

        if (ElementCommands.TryFind(context, context[1], out ZsetValue? found))
        {
            AddCommands.Add(context, options, found, scores[..count], ArgumentsPerMember);
            Propagate(context, options, scores[..count]);
        }
    }

    /// <summary>Propagates GEOADD as a ZADD with the computed scores, as Redis does.</summary>
    private static void Propagate(CommandContext context, in AddOptions options, ReadOnlySpan<double> scores)
    {
        if (context.Changes == 0)
        {
            return;
        }

        var request = context.Propagation.Add(options.First + (2 * scores.Length));
        request.WriteBulkString("zadd"u8);
        for (var i = 1; i < options.First; i++)
        {
            request.WriteBulkString(context[i]);
        }

        for (var i = 0; i < scores.Length; i++)
        {
            request.WriteBulkInteger((long)scores[i]);
            request.WriteBulkString(context[options.First + (ArgumentsPerMember * (i + 1)) - 1]);
        }
    }

    private static void GetDistance(CommandContext context)
    {
        var meters = 1.0;
        if (context.Count > 5)
        {
            context.Fail(Errors.Syntax);
            return;
        }

        if ((context.Count == 5 && !GeoUnits.TryReadUnit(context, 4, out meters))
            || !ElementCommands.TryFind(context, context[1], out ZsetValue? found))
        {
            return;
        }

        if (TryFind(found, context[2], out var one) && TryFind(found, context[3], out var other))
        {
            context.Reply.WriteDistance(one.DistanceTo(other) / meters);
        }
        else
        {
            context.Reply.WriteNull();
        }
    }

    private static void GetPoints(CommandContext context)
    {
        if (!ElementCommands.TryFind(context, context[1], out ZsetValue? found))
        {
            return;
        }

        context.Reply.WriteArrayHeader(context.Count - 2);
        for (var i = 2; i < context.Count; i++)
        {
            if (TryFind(found, context[i], out var point))
            {
                context.Reply.WritePoint(point);
            }
            else
            {
                context.Reply.WriteNullArray();
            }
        }
    }

    private static void GetHashes(CommandContext context)
    {
        if (!ElementCommands.TryFind(context, context[1], out ZsetValue? found))
        {
            return;
        }

        Span<byte> text = stackalloc byte[HashCharacters + 1];
        context.Reply.WriteArrayHeader(context.Count - 2);
        for (var i = 2; i < context.Count; i++)
        {
            if (TryFind(found, context[i], out var point))
            {
                WriteHash(point, text);
                context.Reply.WriteBulkString(text);
            }
            else
            {
                context.Reply.WriteNull();
            }
        }
    }

    /// <summary>Writes a standard geohash string. Unlike the stored score, a standard geohash uses the latitude range -90 to 90.</summary>
    private static void WriteHash(GeoPoint point, Span<byte> text)
    {
        var bits = GeoCell.Of(point, GeoCell.MaxSteps, PoleLatitude).Bits;
        for (var i = 0; i < HashCharacters; i++)
        {
            text[i] = HashAlphabet[(int)(bits >> ((2 * GeoCell.MaxSteps) - ((i + 1) * BitsInCharacter))) & ((1 << BitsInCharacter) - 1)];
        }

        text[HashCharacters] = HashAlphabet[0];
    }

    private static bool TryFind(ZsetValue? found, ReadOnlySpan<byte> member, out GeoPoint point)
    {
        var place = found is { } zset ? zset.Find(member) : default;
        point = place.IsFound ? GeoCell.Of(place.Score).Center() : default;
        return place.IsFound;
    }
}
