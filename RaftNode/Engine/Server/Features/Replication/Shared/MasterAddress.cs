using System.Globalization;
using RaftNode.Raft.Core.Membership;

namespace RaftNode.Server.Features.Replication.Shared;

/// <summary>Parses the host and port arguments of the <c>replicaof</c> setting and the REPLICAOF command.</summary>
internal static class MasterAddress
{
    /// <summary>Parses a master's address, which is null for NO ONE. Returns an error message, or null on success.</summary>
    public static string? Parse(string host, string port, out HostAndPort? master)
    {
        master = null;
        if (host.Equals("no", StringComparison.OrdinalIgnoreCase) && port.Equals("one", StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        if (!ushort.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            return "Invalid master port";
        }

        // Restrict the allowed characters, because the host is written to INFO and redis.conf without escaping.
        if (host.Length is 0 or > HostAndPort.MaxHostLength
            || !host.All(letter => char.IsLetterOrDigit(letter) || ".-_:%[]".Contains(letter)))
        {
            return "Invalid master host: expected a host name or an IP address";
        }

        master = new HostAndPort(host, number);
        return null;
    }
}
