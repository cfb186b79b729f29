using System.Runtime.CompilerServices;
using RaftNode.Commands;
using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Scripts;

/// <summary>
/// Converts the return value of a Lua script to a RESP reply. See
/// https://redis.io/docs/latest/develop/programmability/lua-api/#lua-to-resp2-type-conversion
/// </summary>
internal static class LuaResult
{
    /// <summary>
    /// The maximum number of values in a script's reply. Nested references to the same table could otherwise expand into a reply that
    /// exhausts memory.
    /// </summary>
    private const int MaxValues = 10_000_000;

    /// <summary>
    /// Checks a script's result against the size and time limits. This runs before the reply is written because a script can't be aborted
    /// once part of its reply has been written.
    /// </summary>
    /// <param name="value">The script's return value.</param>
    /// <param name="state">The Lua state, which counts execution steps.</param>
    /// <exception cref="ScriptException">The result has too many values or takes too long to traverse.</exception>
    public static void Look(in LuaValue value, LuaState state)
    {
        var left = MaxValues;
        Look(value, state, ref left);
    }

    private static void Look(in LuaValue value, LuaState state, ref int left)
    {
        state.Step();
        if (--left < 0)
        {
            throw new ScriptException($"ERR the script has returned more than {MaxValues} values");
        }

        if (value.Is<LuaTable>(out var table) && RuntimeHelpers.TryEnsureSufficientExecutionStack())
        {
            LuaValue key = default;
            while (table.Next(ref key, out var item) == true)
            {
                Look(item, state, ref left);
            }
        }
    }

    /// <summary>Writes a Lua value as a RESP reply.</summary>
    /// <param name="reply">The writer that receives the reply.</param>
    /// <param name="value">The value to write.</param>
    /// <param name="hasTypes">
    /// Whether the script selected RESP3, in which case true and false are written as Booleans instead of 1 and null.
    /// </param>
    public static void Write(RespWriter reply, in LuaValue value, bool hasTypes)
    {
        switch (value.Type)
        {
            case LuaType.String:
                reply.WriteBulkString(value.As<LuaString>()!.Span);
                break;
            case LuaType.Number:
                reply.WriteInteger(LuaCall.ToInteger(value.Number));
                break;
            case LuaType.Boolean when hasTypes:
                reply.WriteBoolean(!value.IsFalse);
                break;
            case LuaType.Boolean when !value.IsFalse:
                reply.WriteInteger(1);
                break;
            case LuaType.Table:
                Write(reply, value.As<LuaTable>()!, hasTypes);
                break;
            default:
                reply.WriteNull();
                break;
        }
    }

    private static void Write(RespWriter reply, LuaTable table, bool hasTypes)
    {
        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack())
        {
            reply.WriteError("ERR reached lua stack limit"u8);
        }
        else if (TextOf(table[LuaReply.Error]) is { } error)
        {
            reply.WriteError(Errors.BytesOf(Errors.Repeated(error.Span)));
        }
        else if (TextOf(table[LuaReply.Status]) is { } status)
        {
            reply.WriteSimpleString(OneLine(status));
        }
        else if (table[LuaReply.Double] is { IsNumber: true } number)
        {
            reply.WriteDouble(number.Number);
        }
        else if (table[LuaReply.Map].Is<LuaTable>(out var map))
        {
            WriteMap(reply, map, hasTypes);
        }
        else if (table[LuaReply.Set].Is<LuaTable>(out var set))
        {
            WriteSet(reply, set, hasTypes);
        }
        else if (TextOf(table[LuaReply.BigNumber]) is { } digits)
        {
            reply.WriteBigNumber(OneLine(digits));
        }
        else if (table[LuaReply.Verbatim].Is<LuaTable>(out var verbatim)
            && TextOf(verbatim[LuaReply.Text]) is { } text
            && TextOf(verbatim[LuaReply.Format]) is { } format)
        {
            reply.WriteVerbatimString([.. format.Span, (byte)':', .. text.Span]);
        }
        else
        {
            WriteArray(reply, table, hasTypes);
        }
    }

    /// <summary>Writes a table as an array, stopping at the first nil element.</summary>
    private static void WriteArray(RespWriter reply, LuaTable table, bool hasTypes)
    {
        var count = 0;
        while (!table[count + 1].IsNil)
        {
            count++;
        }

        reply.WriteArrayHeader(count);
        for (var i = 1; i <= count; i++)
        {
            Write(reply, table[i], hasTypes);
        }
    }

    private static void WriteMap(RespWriter reply, LuaTable map, bool hasTypes)
    {
        reply.WriteMapHeader(CountOf(map));
        LuaValue key = default;
        while (map.Next(ref key, out var value) == true)
        {
            Write(reply, key, hasTypes);
            Write(reply, value, hasTypes);
        }
    }

    private static void WriteSet(RespWriter reply, LuaTable set, bool hasTypes)
    {
        reply.WriteSetHeader(CountOf(set));
        LuaValue member = default;
        while (set.Next(ref member, out _) == true)
        {
            Write(reply, member, hasTypes);
        }
    }

    /// <summary>
    /// Replaces CR and LF with spaces. A line break in a single-line reply would make the client read the rest as another reply.
    /// </summary>
    private static byte[] OneLine(LuaString text)
    {
        var line = text.Span.ToArray();
        line.AsSpan().Replace((byte)'\r', (byte)' ');
        line.AsSpan().Replace((byte)'\n', (byte)' ');
        return line;
    }

    private static int CountOf(LuaTable table)
    {
        var count = 0;
        LuaValue key = default;
        while (table.Next(ref key, out _) == true)
        {
            count++;
        }

        return count;
    }

    private static LuaString? TextOf(in LuaValue value) => value.As<LuaString>();
}
