using System.Globalization;
using System.Text;
using RaftNode.Commands;
using RaftNode.Raft.Core.Membership;

namespace RaftNode.Server.Features.Raft.Administration;

/// <summary>Parses IDs and addresses from command arguments. An invalid argument fails the command with an error reply.</summary>
internal static class NodeArguments
{
    private const int ClusterIdLength = 32;

    public static bool TryReadClusterId(this CommandContext context, int index, out UInt128 id)
    {
        if (UInt128.TryParse(context[index], NumberStyles.HexNumber, null, out id) && id != 0 && context[index].Length == ClusterIdLength)
        {
            return true;
        }

        context.Fail("ERR cluster id must be 32 characters long, hexadecimal and nonzero"u8);
        return false;
    }

    public static bool TryReadNodeId(this CommandContext context, int index, out ulong id, long min = 1)
    {
        var isRead = context.TryReadAtLeast(index, min, "ERR invalid node id"u8, out var signed);
        id = (ulong)Math.Max(0, signed);
        return isRead;
    }

    public static bool TryReadAddress(this CommandContext context, int index, out HostAndPort address)
    {
        var parsed = HostAndPort.Parse(Encoding.UTF8.GetString(context[index]));
        if (parsed is null)
        {
            context.Fail("ERR invalid node address: expected host:port"u8);
        }

        address = parsed.GetValueOrDefault();
        return parsed is not null;
    }
}
