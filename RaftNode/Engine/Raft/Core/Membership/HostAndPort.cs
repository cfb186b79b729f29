using System.Globalization;

namespace RaftNode.Raft.Core.Membership;

/// <summary>Represents a network address as a host and a port.</summary>
/// <param name="Host">The host name or IP address.</param>
/// <param name="Port">The TCP port.</param>
internal readonly record struct HostAndPort(string Host, int Port)
{
    /// <summary>The maximum length of a DNS name.</summary>
    public const int MaxHostLength = 255;

    /// <summary>Gets the address in the <c>host:port</c> format that Redis uses, with no brackets around an IPv6 address.</summary>
    public string Unbracketed => $"{Host}:{Port}";

    /// <summary>
    /// Parses a <c>host:port</c> string. Brackets around an IPv6 address are optional. Returns null if the string is invalid.
    /// </summary>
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
