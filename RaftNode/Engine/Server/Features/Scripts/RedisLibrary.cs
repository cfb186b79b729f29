using System.Text;
using Microsoft.Extensions.Logging;
using RaftNode.Lua.Execution;
using RaftNode.Lua.Libraries;
using RaftNode.Lua.Values;
using RaftNode.Telemetry.Logging;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Scripts;

/// <summary>
/// Implements the <c>redis</c> table that is available to Lua scripts. See
/// https://redis.io/docs/latest/develop/programmability/lua-api/#redis_object
/// </summary>
internal static class RedisLibrary
{
    private const int MinLogArguments = 2;

    /// <summary>Adds the <c>redis</c> library to a Lua state.</summary>
    /// <param name="state">The Lua state.</param>
    /// <param name="calls">The executor for the commands that scripts call.</param>
    /// <param name="log">The logger that <c>redis.log</c> writes to.</param>
    public static void AddTo(LuaState state, ScriptCalls calls, ILogger log)
    {
        var library = state.Globals.AddLibrary("redis");
        library.Add("call", (in call) => Throw(call, calls.Execute(call)));
        library.Add("pcall", (in call) => call.Return(calls.Execute(call)));
        library.Add("error_reply", static (in call) => call.Return(
            call is { Count: 1 } && call[0].As<LuaString>() is { } text
                ? CreateErrorReply(text.Span)
                : Error("wrong number or type of arguments")));
        library.Add("status_reply", static (in call) => call.Return(
            call is { Count: 1 } && call[0].As<LuaString>() is { } text
                ? new LuaTable { [LuaReply.Status] = text }
                : Error("wrong number or type of arguments")));
        library.Add("sha1hex", static (in call) => call.Count == 1
            ? call.Return(LuaString.Of(ScriptCache.ComputeHash(call.Text(0).Span)))
            : throw new LuaException(Error("wrong number of arguments")));
        library.Add("setresp", (in call) => SetVersion(call, calls));
        library.Add("log", (in call) => Log(call, log));
        library.Add("acl_check_cmd", (in call) => call.Return(calls.MayExecute(call)));

        // A script's effects are always replicated as one atomic unit, so the functions that control replication are no-ops.
        library.Add("replicate_commands", static (in call) => call.Return(true));
        library.Add("set_repl", static (in call) => 0);
        library.Add("breakpoint", static (in call) => call.Return(false));
        library.Add("debug", static (in call) => 0);
        foreach (var (name, value) in Constants)
        {
            library[LuaString.Of(name)] = value;
        }

        library[LuaString.Of("REDIS_VERSION"u8)] = LuaString.Of(ServerVersion.Redis);
    }

    /// <summary>Creates the Lua table that represents an <c>ERR</c> error reply with the given message.</summary>
    public static LuaTable Error(string message) => CreateErrorTable(Encoding.UTF8.GetBytes($"ERR {message}"));

    private static IEnumerable<(string Name, int Value)> Constants =>
    [
        ("LOG_DEBUG", 0), ("LOG_VERBOSE", 1), ("LOG_NOTICE", 2), ("LOG_WARNING", 3),
        ("REPL_NONE", 0), ("REPL_AOF", 1), ("REPL_SLAVE", 2), ("REPL_REPLICA", 2), ("REPL_ALL", 3),
        ("REDIS_VERSION_NUM", ServerVersion.RedisNumber),
    ];

    /// <summary>
    /// Creates the error table for <c>redis.error_reply</c>. A single word is treated as a message without an error code and gets the
    /// <c>ERR</c> prefix.
    /// </summary>
    private static LuaTable CreateErrorReply(ReadOnlySpan<byte> text)
    {
        var words = text is [(byte)'-', ..] ? text[1..] : text;
        return CreateErrorTable(words.Contains((byte)' ') ? words : [.. "ERR "u8, .. words]);
    }

    private static LuaTable CreateErrorTable(ReadOnlySpan<byte> text) => new() { [LuaReply.Error] = LuaString.Of(text) };

    private static int Throw(in LuaCall call, in LuaValue reply) =>
        reply.As<LuaTable>() is { } table && !table[LuaReply.Error].IsNil ? throw new LuaException(reply) : call.Return(reply);

    private static int SetVersion(in LuaCall call, ScriptCalls calls)
    {
        if (call.Count != 1)
        {
            throw new LuaException(Error("redis.setresp() requires one argument."));
        }

        calls.Version = call.Integer(0) switch
        {
            2 => RespVersion.Resp2,
            3 => RespVersion.Resp3,
            _ => throw new LuaException(Error("RESP version must be 2 or 3.")),
        };
        return 0;
    }

    private static int Log(in LuaCall call, ILogger log)
    {
        if (call.Count < MinLogArguments)
        {
            throw new LuaException(Error("redis.log() requires two arguments or more."));
        }

        if (!call[0].IsNumber)
        {
            throw new LuaException(Error("First argument must be a number (log level)."));
        }

        var level = call.Integer(0) switch
        {
            0 => LogLevel.Trace,
            1 => LogLevel.Debug,
            2 => LogLevel.Information,
            3 => LogLevel.Warning,
            _ => throw new LuaException(Error("Invalid log level.")),
        };
        var text = new StringBuilder();
        for (var i = 1; i < call.Count; i++)
        {
            text.Append(i > 1 ? " " : "").Append(LuaThread.ToLuaString(call[i]));
        }

        log.ScriptLogged(level, text.ToString());
        return 0;
    }
}
