using System.Globalization;
using RedisLib.Slots;

namespace RedisLib.Administration;

/// <summary>Parses replies to the <c>CLUSTER NODES</c> command.</summary>
public static class ClusterNodesReply
{
    /// <summary>Gets the <c>CLUSTER NODES</c> command.</summary>
    public static RedisCommand Command { get; } = RedisCommand.Create("CLUSTER", "NODES");

    /// <summary>
    /// Parses <c>CLUSTER NODES</c> output, which has lines such as <c>07c3... 127.0.0.1:30004@31004,host slave e7d1... 0 1426238317239 4
    /// connected</c>.
    /// </summary>
    /// <remarks>
    /// A master's line ends with its slots. The queried node's line also lists migrating and importing slots, as in <c>0-5460 5461
    /// [77-&gt;-e7d1...] [93-&lt;-292f...]</c>.
    /// </remarks>
    /// <param name="text">The reply text.</param>
    /// <param name="asked">The queried node. Its host is used for an entry that has no IP address yet.</param>
    public static IReadOnlyList<ClusterNode> Parse(string text, RedisEndpoint asked) =>
        [
            .. text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
                .Select(line => ParseLine(line, asked)),
        ];

    private static ClusterNode ParseLine(string line, RedisEndpoint queried)
    {
        var fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var flags = fields[2].Split(',');
        var names = fields[1].Split(',');
        var address = names[0].Split('@');
        var endpoint = flags.Contains("noaddr") ? null : Address(address[0], queried);
        var busPort = address.Length > 1 ? int.Parse(address[1], CultureInfo.InvariantCulture) : 0;
        return new ClusterNode(
            fields[0],
            endpoint,
            busPort,
            flags,
            fields[3] == "-" ? null : fields[3],
            long.Parse(fields[6], CultureInfo.InvariantCulture),
            fields[7] == "connected",
            [.. fields.Skip(8).Where(slots => !slots.StartsWith('[')).Select(ParseSlots)])
        {
            HostName = names is [_, { Length: > 0 } hostName, ..] ? hostName : null,
            IsPingPending = fields[4] != "0",
            OpenSlots =
            [
                .. fields.Skip(8).Where(slot => slot.StartsWith('[')).Select(slot => ParseOpenSlot(slot.Trim('[', ']'), fields[0])),
            ],
        };
    }

    private static RedisEndpoint? Address(string text, RedisEndpoint queried)
    {
        var colon = text.LastIndexOf(':');
        var host = text[..colon];
        var port = int.Parse(text.AsSpan(colon + 1), CultureInfo.InvariantCulture);
        return port == 0 ? null : new RedisEndpoint(host.Length == 0 ? queried.Host : host, port);
    }

    /// <summary>Parses a migrating slot (<c>77-&gt;-e7d1...</c>) or an importing slot (<c>93-&lt;-292f...</c>).</summary>
    private static OpenSlot ParseOpenSlot(string text, string id)
    {
        var parts = text.Split('-', 3);
        var slot = int.Parse(parts[0], CultureInfo.InvariantCulture);
        return parts[1] == ">" ? new OpenSlot(slot, id, parts[2]) : new OpenSlot(slot, parts[2], id);
    }

    private static SlotRange ParseSlots(string text)
    {
        var ends = text.Split('-');
        var first = int.Parse(ends[0], CultureInfo.InvariantCulture);
        return new SlotRange(first, ends.Length > 1 ? int.Parse(ends[1], CultureInfo.InvariantCulture) : first);
    }
}
