using RaftNode.Commands;
using RaftNode.Commands.Streams;
using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Scripts;

/// <summary>Executes the commands that a script calls.</summary>
/// <param name="server">Has the commands, and the dispatcher.</param>
/// <param name="settings">Whether scripts may call all of them.</param>
internal sealed class ScriptCalls(ServerContext server, ScriptSettings settings)
{
    private readonly RespRequestBuilder _request = new();
    private readonly RespWriter _reply = new(RespVersion.Resp2);

    /// <summary>The client whose script runs; null between scripts.</summary>
    private Session? _session;
    private int _clientDatabase;
    private bool _isReadOnly;

    /// <summary>The protocol whose types a script gets.</summary>
    public RespVersion Version
    {
        get => _reply.Version;
        set => _reply.Version = value;
    }

    /// <summary>Whether used memory exceeded the limit when the running command began.</summary>
    public bool IsMemoryShort => server.Memory.IsShort;

    /// <summary>Returns the error with which replication refuses a script before it starts, or null.</summary>
    public string? RefusalByRole(Session session, ScriptFlags flags) => server.Services.Guards.JudgeScript(
        session,
        CommandFlags.Loading
        | (flags.HasFlag(ScriptFlags.Declared) && !flags.HasFlag(ScriptFlags.NoWrites) ? CommandFlags.Write : CommandFlags.None)
        | (flags.HasFlag(ScriptFlags.AllowStale) ? CommandFlags.Stale : CommandFlags.None));

    /// <summary>Shows monitors the request for a script, before the commands that the script calls.</summary>
    public void Announce(CommandContext context) =>
        server.Services.Observer.Executed?.Invoke((Session)context.Client, context.Request, []);

    /// <summary>Lets a script call commands for a client until <see cref="End"/>.</summary>
    public void Begin(Session session, ScriptFlags flags, bool isReadOnly)
    {
        (_session, _clientDatabase) = (session, session.Database);
        _isReadOnly = isReadOnly || flags.HasFlag(ScriptFlags.NoWrites);
        Version = RespVersion.Resp2;
        server.Context.IsInScript = true;
        server.Memory.MayExceedLimit = flags.HasFlag(ScriptFlags.AllowOutOfMemory);
    }

    public void End()
    {
        // SELECT in a script holds for that script alone.
        _session!.Database = _clientDatabase;
        _session = null;
        server.Context.IsInScript = false;
        server.Memory.MayExceedLimit = false;
    }

    /// <summary>Executes a command.</summary>
    /// <returns>The command's reply, or the error.</returns>
    public LuaValue Execute(in LuaCall call)
    {
        if (_session is null)
        {
            return RedisLibrary.Error("redis.call/pcall can only be called inside a script invocation");
        }

        if (call.Count == 0)
        {
            return RedisLibrary.Error("Please specify at least one argument for this redis lib call");
        }

        if (!TryTake(call))
        {
            return RedisLibrary.Error("Lua redis lib command arguments must be strings or integers");
        }

        var request = _request.Request;
        if (ProblemOf(request) is { } problem)
        {
            return Refuse(request, problem);
        }

        _reply.Clear();
        server.Services.Dispatcher.ExecuteWithin(_session, request, _reply);
        if (_reply.IsOverflowed)
        {
            return RedisLibrary.Error("The reply is too long for a script");
        }

        return new LuaReply(_reply.Written.Span).Read();
    }

    /// <summary>Whether the script's user may make a call: <c>redis.acl_check_cmd</c>.</summary>
    public bool MayExecute(in LuaCall call)
    {
        if (_session is null || call.Count == 0 || !TryTake(call) || server.Services.Commands.Find(_request.Request) is not { } command)
        {
            throw new LuaException(RedisLibrary.Error("Invalid command passed to redis.acl_check_cmd()"));
        }

        return server.Services.Permissions.Judge(_session, command, _request.Request) is null;
    }

    /// <summary>Makes a request of arguments, if they are strings and numbers.</summary>
    private bool TryTake(in LuaCall call)
    {
        _request.Clear();
        for (var i = 0; i < call.Count; i++)
        {
            if (call[i].IsNumber)
            {
                Add(call[i].Number);
            }
            else if (call[i].As<LuaString>() is { } text)
            {
                _request.Add(text.Span);
            }
            else
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Numbers are passed with all their digits, not with those that <c>tostring</c> shows.</summary>
    private void Add(double number)
    {
        Span<byte> digits = stackalloc byte[Store.Numbers.DoubleText.MaxBytes];
        _request.Add(double.IsNaN(number) ? "nan"u8 : digits[..Store.Numbers.DoubleText.Format(number, digits)]);
    }

    /// <summary>The error of a command that does not run, which counts as one that a client was refused.</summary>
    private LuaTable Refuse(in RespRequest request, string problem)
    {
        var error = RedisLibrary.Error(problem);
        error[LuaReply.IsCounted] = true;
        server.Errors.Add(error[LuaReply.Error].As<LuaString>()!.Span);
        if (server.Services.Commands.Find(request) is { } command)
        {
            command.Statistics.Rejected++;
        }

        return error;
    }

    private string? ProblemOf(in RespRequest request)
    {
        if (server.Services.Commands.Find(request) is not { } command)
        {
            return "Unknown Redis command called from script";
        }

        if (!command.Accepts(request.Count))
        {
            return "Wrong number of args calling Redis command from script";
        }

        if (command.Flags.Has(CommandFlags.NoScript) && !settings.AllowsAllCommands)
        {
            return "This Redis command is not allowed from script";
        }

        if (server.Services.Permissions.Enforce(_session!, command, request, "lua") is { } denial)
        {
            return denial.ErrorInScript;
        }

        if (command.Name.StartsWith("xread", StringComparison.Ordinal) && ReadOptions.HasBlock(request))
        {
            return $"{Errors.Repeated(request[0])} command is not allowed with BLOCK option from scripts";
        }

        return _isReadOnly && CommandUse.MayChangeData(command.Flags)
            ? "Write commands are not allowed from read-only scripts."
            : null;
    }
}
