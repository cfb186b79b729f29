using System.Buffers.Text;
using RaftNode.Lua.Values;

namespace RaftNode.Server.Features.Scripts;

/// <summary>
/// Converts a RESP reply to a Lua value, following the Redis conversion rules. For example, an error becomes a table with an <c>err</c>
/// field, a status becomes a table with an <c>ok</c> field, and a RESP2 null becomes <c>false</c>.
/// </summary>
internal ref struct LuaReply(ReadOnlySpan<byte> reply)
{
    public static readonly LuaString Error = LuaString.Of("err"u8);
    public static readonly LuaString Status = LuaString.Of("ok"u8);
    public static readonly LuaString Double = LuaString.Of("double"u8);
    public static readonly LuaString Map = LuaString.Of("map"u8);
    public static readonly LuaString Set = LuaString.Of("set"u8);
    public static readonly LuaString BigNumber = LuaString.Of("big_number"u8);
    public static readonly LuaString Verbatim = LuaString.Of("verbatim_string"u8);
    public static readonly LuaString Text = LuaString.Of("string"u8);
    public static readonly LuaString Format = LuaString.Of("format"u8);

    /// <summary>The table field that marks an error as already counted in the error statistics.</summary>
    public static readonly LuaString IsCounted = LuaString.Of("ignore_error_stats_update"u8);

    private const int FormatLength = 3;

    private ReadOnlySpan<byte> _rest = reply;

    /// <summary>Reads the next RESP value and converts it to a Lua value.</summary>
    public LuaValue Read()
    {
        var type = _rest[0];
        var end = _rest.IndexOf((byte)'\r');
        var line = _rest[1..end];
        _rest = _rest[(end + 2)..];
        switch (type)
        {
            case (byte)'+':
                return Table(Status, LuaString.Of(line));
            case (byte)'-':
                var error = Table(Error, LuaString.Of(line));
                error[IsCounted] = true;
                return error;
            case (byte)':':
                return Number(line);
            case (byte)'$' when line is [(byte)'-', ..]:
            case (byte)'*' when line is [(byte)'-', ..]:
                return false;
            case (byte)'$':
                return LuaString.Of(Take(line));
            case (byte)'_':
                return default;
            case (byte)'#':
                return line is [(byte)'t'];
            case (byte)',':
                return Table(Double, LuaNumbers.TryParse(line, out var number) ? number : 0);
            case (byte)'(':
                return Table(BigNumber, LuaString.Of(line));
            case (byte)'=':
                var content = Take(line);
                var verbatim = Table(Text, LuaString.Of(content[(FormatLength + 1)..]));
                verbatim[Format] = LuaString.Of(content[..FormatLength]);
                return Table(Verbatim, verbatim);
            case (byte)'%':
                return Table(Map, ReadPairs((int)Number(line)));
            case (byte)'~':
                return Table(Set, ReadMembers((int)Number(line)));
            case (byte)'|':
                // Skip RESP3 attributes. Scripts receive only the reply that follows them.
                ReadPairs((int)Number(line));
                return Read();
            default:
                return ReadArray((int)Number(line));
        }
    }

    private static LuaTable Table(LuaString name, in LuaValue value) => new() { [name] = value };

    private static long Number(ReadOnlySpan<byte> digits) => Utf8Parser.TryParse(digits, out long number, out _) ? number : 0;

    private ReadOnlySpan<byte> Take(ReadOnlySpan<byte> length)
    {
        var count = (int)Number(length);
        var text = _rest[..count];
        _rest = _rest[(count + 2)..];
        return text;
    }

    private LuaTable ReadArray(int count)
    {
        var table = new LuaTable();
        for (var i = 1; i <= count; i++)
        {
            table[i] = Read();
        }

        return table;
    }

    private LuaTable ReadPairs(int count)
    {
        var table = new LuaTable();
        for (var i = 0; i < count; i++)
        {
            var key = Read();
            table.Slot(key) = Read();
        }

        return table;
    }

    private LuaTable ReadMembers(int count)
    {
        var table = new LuaTable();
        for (var i = 0; i < count; i++)
        {
            table.Slot(Read()) = true;
        }

        return table;
    }
}
