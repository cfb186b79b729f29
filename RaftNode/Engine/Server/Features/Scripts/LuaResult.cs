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
    public static void CheckLimits(in LuaValue value, LuaState state)
    {
        var left = MaxValues;
        CheckLimits(value, state, ref left);
    }

    private static void CheckLimits(in LuaValue value, LuaState state, ref int left)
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
                CheckLimits(item, state, ref left);
            }
        }
    }

    /// <summary>Writes a Lua value as a RESP reply.</summary>
    /// <param name="reply">The writer that receives the reply.</param>
    /// <param name="value">The value to write.</param>
    /// <param name="isResp3">
    /// Whether the script selected RESP3, in which case true and false are written as Booleans instead of 1 and null.
    /// </param>
    public static void Write(RespWriter reply, in LuaValue value, bool isResp3)
    {
        switch (value.Type)
        {
            case LuaType.String:
                reply.WriteBulkString(value.As<LuaString>()!.Span);
                break;
            case LuaType.Number:
                reply.WriteInteger(LuaCall.ToInteger(value.Number));
                break;
            case LuaType.Boolean when isResp3:
                reply.WriteBoolean(!value.IsFalse);
                break;
            case LuaType.Boolean when !value.IsFalse:
                reply.WriteInteger(1);
                break;
            case LuaType.Table:
                Write(reply, value.As<LuaTable>()!, isResp3);
                break;
            default:
                reply.WriteNull();
                break;
        }
    }

    private static void Write(RespWriter reply, LuaTable table, bool isResp3)
    {
        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack())
        {
            reply.WriteError("ERR reached lua stack limit"u8);
        }
        else if (AsString(table[LuaReply.Error]) is { } error)
        {
            reply.WriteError(Errors.GetBytes(Errors.Quote(error.Span)));
        }
        else if (AsString(table[LuaReply.Status]) is { } status)
        {
            reply.WriteSimpleString(ToSingleLine(status));
        }
        else if (table[LuaReply.Double] is { IsNumber: true } number)
        {
            reply.WriteDouble(number.Number);
        }
        else if (table[LuaReply.Map].Is<LuaTable>(out var map))
        {
            WriteMap(reply, map, isResp3);
        }
        else if (table[LuaReply.Set].Is<LuaTable>(out var set))
        {
            WriteSet(reply, set, isResp3);
        }
        else if (AsString(table[LuaReply.BigNumber]) is { } digits)
        {
            reply.WriteBigNumber(ToSingleLine(digits));
        }
        else if (table[LuaReply.Verbatim].Is<LuaTable>(out var verbatim)
            && AsString(verbatim[LuaReply.Text]) is { } text
            && AsString(verbatim[LuaReply.Format]) is { } format)
        {
            reply.WriteVerbatimString([.. format.Span, (byte)':', .. text.Span]);
        }
        else
        {
            WriteArray(reply, table, isResp3);
        }
    }

    /// <summary>Writes a table as an array, stopping at the first nil element.</summary>
    private static void WriteArray(RespWriter reply, LuaTable table, bool isResp3)
    {
        var count = 0;
        while (!table[count + 1].IsNil)
        {
            count++;
        }

        reply.WriteArrayHeader(count);
        for (var i = 1; i <= count; i++)
        {
            Write(reply, table[i], isResp3);
        }
    }

    private static void WriteMap(RespWriter reply, LuaTable map, bool isResp3)
    {
        reply.WriteMapHeader(CountEntries(map));
        LuaValue key = default;
        while (map.Next(ref key, out var value) == true)
        {
            Write(reply, key, isResp3);
            Write(reply, value, isResp3);
        }
    }

    private static void WriteSet(RespWriter reply, LuaTable set, bool isResp3)
    {
        reply.WriteSetHeader(CountEntries(set));
        LuaValue member = default;
        while (set.Next(ref member, out _) == true)
        {
            Write(reply, member, isResp3);
        }
    }

    /// <summary>
    /// Replaces CR and LF with spaces. A line break in a single-line reply would make the client read the rest as another reply.
    /// </summary>
    private static byte[] ToSingleLine(LuaString text)
    {
        var line = text.Span.ToArray();
        line.AsSpan().Replace((byte)'\r', (byte)' ');
        line.AsSpan().Replace((byte)'\n', (byte)' ');
        return line;
    }

    private static int CountEntries(LuaTable table)
    {
        var count = 0;
        LuaValue key = default;
        while (table.Next(ref key, out _) == true)
        {
            count++;
        }

        return count;
    }

    private static LuaString? AsString(in LuaValue value) => value.As<LuaString>();
}
