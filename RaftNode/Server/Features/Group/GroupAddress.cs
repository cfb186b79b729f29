using RaftNode.Raft.Membership;

namespace RaftNode.Server.Features.Group;

/// <summary>Reads where something listens: <c>host:port</c>, an IPv6 address in brackets or, as Redis writes it, without.</summary>
internal static class GroupAddress
{
    /// <summary>Longer than any name of the DNS.</summary>
    private const int MaxHostLength = 255;

    public static bool TryParse(string text, out HostAndPort address)
    {
        address = default;
        var colon = text.LastIndexOf(':');
        if (colon <= 0 || !int.TryParse(text.AsSpan(colon + 1), System.Globalization.NumberStyles.None, null, out var port)
            || port is < 1 or > ushort.MaxValue)
        {
            return false;
        }

        var host = text[..colon];
        if (host is ['[', .. var inside, ']'])
        {
            host = inside;
        }

        if (host.Length is 0 or > MaxHostLength || host.Any(letter => char.IsWhiteSpace(letter) || char.IsControl(letter)))
        {
            return false;
        }

        address = new HostAndPort(host, port);
        return true;
    }

    /// <summary>Writes an address as Redis does, without brackets around an IPv6 address.</summary>
    public static string Text(HostAndPort address) => $"{address.Host}:{address.Port}";
}
