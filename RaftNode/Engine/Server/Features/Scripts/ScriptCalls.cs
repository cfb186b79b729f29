using RaftNode.Commands;
using RaftNode.Commands.Streams;
using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Scripts;

/// <summary>Executes the commands that a script invokes with <c>redis.call</c> and <c>redis.pcall</c>.</summary>
/// <param name="server">The server that provides the command table and the dispatcher.</param>
/// <param name="settings">The settings that determine whether scripts may call <c>noscript</c> commands.</param>
internal sealed class ScriptCalls(ServerContext server, ScriptSettings settings)
{
    private readonly RespRequestBuilder _request = new();
    private readonly RespWriter _reply = new(RespVersion.Resp2);

    /// <summary>The client whose script is running, or null if no script is running.</summary>
    private Session? _session;
    private int _clientDatabase;
    private bool _isReadOnly;

    /// <summary>Gets or sets the RESP version of the replies that the script receives.</summary>
    public RespVersion Version
    {
        get => _reply.Version;
        set => _reply.Version = value;
    }

    /// <summary>Gets whether memory usage exceeded the limit when the current command started.</summary>
    public bool IsOutOfMemory => server.Memory.IsOverLimit;

    /// <summary>
    /// Returns an error if the server's replication state doesn't allow a script with these flags to start, or null otherwise.
    /// </summary>
    public string? CheckRole(Session session, ScriptFlags flags) => server.Services.Guards.CheckScript(
        session,
        CommandFlags.Loading
        | (flags.HasFlag(ScriptFlags.Declared) && !flags.HasFlag(ScriptFlags.NoWrites) ? CommandFlags.Write : CommandFlags.None)
        | (flags.HasFlag(ScriptFlags.AllowStale) ? CommandFlags.Stale : CommandFlags.None));

    /// <summary>
    /// Sends the request that starts a script to MONITOR clients, so that it appears before the commands that the script calls.
    /// </summary>
    public void NotifyMonitors(CommandContext context) =>
        server.Services.Observer.Executed?.Invoke((Session)context.Client, context.Request, []);

    /// <summary>Allows a script to call commands on behalf of a client until <see cref="End"/> is called.</summary>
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
        // Restore the client's database, because SELECT in a script applies only to that script.
        _session!.Database = _clientDatabase;
        _session = null;
        server.Context.IsInScript = false;
        server.Memory.MayExceedLimit = false;
    }

    /// <summary>Executes a command on behalf of the running script.</summary>
    /// <returns>The command's reply as a Lua value, or an error table if the command failed.</returns>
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

        if (!TryBuildRequest(call))
        {
            return RedisLibrary.Error("Lua redis lib command arguments must be strings or integers");
        }

        var request = _request.Request;
        if (Validate(request) is { } message)
        {
            return Reject(request, message);
        }

        _reply.Clear();
        server.Services.Dispatcher.ExecuteNested(_session, request, _reply);
        if (_reply.IsOverflowed)
        {
            return RedisLibrary.Error("The reply is too long for a script");
        }

        return new LuaReply(_reply.Written.Span).Read();
    }

    /// <summary>Implements <c>redis.acl_check_cmd</c>, which returns whether the script's ACL user may run a command.</summary>
    public bool MayExecute(in LuaCall call)
    {
        if (_session is null || call.Count == 0 || !TryBuildRequest(call)
            || server.Services.Commands.Find(_request.Request) is not { } command)
        {
            throw new LuaException(RedisLibrary.Error("Invalid command passed to redis.acl_check_cmd()"));
        }

        return server.Services.Permissions.Check(_session, command, _request.Request) is null;
    }

    /// <summary>Builds a request from the arguments of a Lua call. Returns false if an argument isn't a string or a number.</summary>
    private bool TryBuildRequest(in LuaCall call)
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

    /// <summary>Adds a number to the request at full precision, rather than rounded as Lua's <c>tostring</c> would format it.</summary>
    private void Add(double number)
    {
        Span<byte> digits = stackalloc byte[Store.Numbers.DoubleText.MaxBytes];
        _request.Add(double.IsNaN(number) ? "nan"u8 : digits[..Store.Numbers.DoubleText.Format(number, digits)]);
    }

    /// <summary>Creates the error table for a rejected command and records the rejection in the error and command statistics.</summary>
    private LuaTable Reject(in RespRequest request, string message)
    {
        var error = RedisLibrary.Error(message);
        error[LuaReply.IsCounted] = true;
        server.Errors.Add(error[LuaReply.Error].As<LuaString>()!.Span);
        if (server.Services.Commands.Find(request) is { } command)
        {
            command.Statistics.Rejected++;
        }

        return error;
    }

    private string? Validate(in RespRequest request)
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
            return $"{Errors.Quote(request[0])} command is not allowed with BLOCK option from scripts";
        }

        return _isReadOnly && CommandUse.MayChangeData(command.Flags)
            ? "Write commands are not allowed from read-only scripts."
            : null;
    }
}
