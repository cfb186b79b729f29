using System.Text;
using RaftNode.Commands;
using RaftNode.Persistence.Rdb;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>Determines the minimum server version that can execute a replicated command, expressed as an RDB version.</summary>
internal static class CommandVersions
{
    /// <summary>The index of the payload argument of RESTORE.</summary>
    private const int PayloadIndex = 3;

    public static int GetRequired(Effects effects, int index)
    {
        var name = effects.GetCommandName(index);

        // Switch on the first letter to quickly rule out most commands, including SET.
        return (name[0] | 0x20) switch
        {
            'h' when Is(name, "HPEXPIREAT"u8) || Is(name, "HPERSIST"u8) => RdbFormat.VersionWithFieldTtl,
            'x' when Is(name, "XIDMPRECORD"u8) || Is(name, "XCFGSET"u8) => RdbFormat.VersionWithProducers,
            'x' when Is(name, "XTRIM"u8) && effects[index].EndsWith("\nACKED\r\n"u8) => RdbFormat.VersionWithProducers,
            'x' when Is(name, "XNACK"u8) => RdbFormat.VersionWithReleasedEntries,
            'b' when Is(name, "BITOP"u8) && !IsOldBitOperation(Argument(GetFullRequest(effects, index), 1)) =>
                RdbFormat.VersionWithProducers,

            // RESTORE re-creates any payload that needs a newer version, so a payload that still refers to chunks uses the base version.
            'r' when Is(name, "RESTORE"u8) => Math.Clamp(
                DumpPayload.GetVersion(effects.GetReference(index).Part.Length > 0 ? default : Argument(effects[index], PayloadIndex)),
                RdbFormat.Version, RdbFormat.LatestRedisVersion),
            _ => RdbFormat.Version,
        };
    }

    private static bool Is(ReadOnlySpan<byte> text, ReadOnlySpan<byte> word) => Ascii.EqualsIgnoreCase(text, word);

    private static bool IsOldBitOperation(ReadOnlySpan<byte> name) =>
        Is(name, "AND"u8) || Is(name, "OR"u8) || Is(name, "XOR"u8) || Is(name, "NOT"u8);

    /// <summary>Returns the complete RESP encoding of a command, including any part that was replicated in chunks.</summary>
    private static ReadOnlySpan<byte> GetFullRequest(Effects effects, int index)
    {
        var (part, at) = effects.GetReference(index);
        return part.Length == 0
            ? effects[index]
            : (byte[])[.. effects[index][..at], .. effects.SentAhead!.GetBytes(part), .. effects[index][at..]];
    }

    private static ReadOnlySpan<byte> Argument(ReadOnlySpan<byte> request, int position)
    {
        var rest = AfterLine(request);
        for (; position > 0 && !rest.IsEmpty; position--)
        {
            ReadBulkString(ref rest);
        }

        return rest.IsEmpty ? default : ReadBulkString(ref rest);
    }

    private static ReadOnlySpan<byte> ReadBulkString(scoped ref ReadOnlySpan<byte> strings)
    {
        var length = int.Parse(strings[1..strings.IndexOf((byte)'\r')], provider: null);
        var content = AfterLine(strings);
        strings = content[(length + "\r\n"u8.Length)..];
        return content[..length];
    }

    private static ReadOnlySpan<byte> AfterLine(ReadOnlySpan<byte> bytes) => bytes[(bytes.IndexOf((byte)'\n') + 1)..];
}
