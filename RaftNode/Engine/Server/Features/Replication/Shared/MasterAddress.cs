using System.Globalization;
using RaftNode.Raft.Core.Membership;

namespace RaftNode.Server.Features.Replication.Shared;

/// <summary>The two words of <c>replicaof</c>, as a setting and as a command.</summary>
internal static class MasterAddress
{
    /// <summary>Reads a master, which is null for NO ONE. Returns the problem, or null.</summary>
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

        // The host is written to INFO and redis.conf as it is.
        if (host.Length is 0 or > HostAndPort.MaxHostLength
            || !host.All(letter => char.IsLetterOrDigit(letter) || ".-_:%[]".Contains(letter)))
        {
            return "Invalid master host: give a host name or an IP address";
        }

        master = new HostAndPort(host, number);
        return null;
    }
}
