using System.Globalization;

namespace RaftNode.Raft.Core.Membership;

/// <summary>The address of a listener.</summary>
/// <param name="Host">A name or an address.</param>
/// <param name="Port">A TCP port.</param>
internal readonly record struct HostAndPort(string Host, int Port)
{
    /// <summary>The longest name that DNS has.</summary>
    public const int MaxHostLength = 255;

    /// <summary>The address as Redis writes it, without brackets around an IPv6 address.</summary>
    public string Unbracketed => $"{Host}:{Port}";

    /// <summary>Reads <c>host:port</c>, with or without brackets around an IPv6 address. Returns null for any other text.</summary>
    public static HostAndPort? Parse(string text)
    {
        var colon = text.LastIndexOf(':');
        var host = text[..Math.Max(0, colon)];
        host = host is ['[', .. var inside, ']'] ? inside : host;
        return host.Length is > 0 and <= MaxHostLength && !host.Any(letter => char.IsWhiteSpace(letter) || char.IsControl(letter))
            && ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.None, null, out var port) && port > 0
            ? new HostAndPort(host, port)
            : null;
    }

    public override string ToString() => Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]:{Port}" : Unbracketed;
}
