using System.Runtime.CompilerServices;
using RaftNode.Commands;
using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Scripts;

/// <summary>
/// Answers with the value that a script has returned.
/// https://redis.io/docs/latest/develop/programmability/lua-api/#lua-to-resp2-type-conversion
/// </summary>
internal static class LuaResult
{
    /// <summary>A reply may have so many values. Tables within each other that are the same one are more than any memory has.</summary>
    private const int MaxValues = 10_000_000;

    /// <summary>Looks at all that there is to write, since a script can be ended only before some of it was.</summary>
    /// <param name="value">The value.</param>
    /// <param name="state">Counts the steps.</param>
    /// <exception cref="ScriptException">The result has too many values, or the walk through it takes too long.</exception>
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

    /// <summary>Writes a value.</summary>
    /// <param name="reply">Takes the value.</param>
    /// <param name="value">The value.</param>
    /// <param name="hasTypes">Whether the script has chosen RESP3, which tells true and false from 1 and nothing.</param>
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

    /// <summary>An array ends before its first nil.</summary>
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

    /// <summary>A text that ends with its line: what follows a line end would be taken for another reply.</summary>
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
