using System.Globalization;
using RedisLib.Slots;

namespace RedisLib.Administration;

/// <summary>Reads the reply to CLUSTER NODES.</summary>
public static class ClusterNodesReply
{
    /// <summary>The command that asks for it.</summary>
    public static RedisCommand Command { get; } = RedisCommand.Create("CLUSTER", "NODES");

    /// <summary>
    /// Reads lines such as <c>07c3... 127.0.0.1:30004@31004,host slave e7d1... 0 1426238317239 4 connected</c>, where a master's line goes
    /// on with its slots, and that of the node that answered with those on their way: <c>0-5460 5461 [77-&gt;-e7d1...]
    /// [93-&lt;-292f...]</c>.
    /// </summary>
    /// <param name="text">The lines.</param>
    /// <param name="asked">The node that answered: a node that does not know its own IP address yet shows none.</param>
    public static IReadOnlyList<ClusterNode> Parse(string text, RedisEndpoint asked) =>
        [
            .. text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
                .Select(line => ParseLine(line, asked)),
        ];

    private static ClusterNode ParseLine(string line, RedisEndpoint asked)
    {
        var fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var flags = fields[2].Split(',');
        var address = fields[1].Split(',')[0].Split('@');
        var endpoint = flags.Contains("noaddr") ? null : Address(address[0], asked);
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
            OpenSlots =
            [
                .. fields.Skip(8).Where(slot => slot.StartsWith('[')).Select(slot => ParseOpenSlot(slot.Trim('[', ']'), fields[0])),
            ],
        };
    }

    private static RedisEndpoint? Address(string text, RedisEndpoint asked)
    {
        var colon = text.LastIndexOf(':');
        var host = text[..colon];
        var port = int.Parse(text.AsSpan(colon + 1), CultureInfo.InvariantCulture);
        return port == 0 ? null : new RedisEndpoint(host.Length == 0 ? asked.Host : host, port);
    }

    /// <summary>Reads <c>77-&gt;-e7d1...</c>, which goes to that node, or <c>93-&lt;-292f...</c>, which comes from it.</summary>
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
