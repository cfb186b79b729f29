using RaftNode.Commands;
using RaftNode.Lua.Syntax;

namespace RaftNode.Server.Features.Scripts;

/// <summary>
/// Implements EVAL, EVALSHA, their read-only variants and SCRIPT. See https://redis.io/docs/latest/develop/programmability/eval-intro/
/// </summary>
/// <param name="cache">The script cache.</param>
/// <param name="engine">The engine that runs the scripts.</param>
/// <param name="isRaftEnabled">
/// Whether this server is in a Raft group, where SCRIPT LOAD and SCRIPT FLUSH are replicated like writes.
/// </param>
internal sealed class ScriptCommands(ScriptCache cache, ScriptEngine engine, bool isRaftEnabled)
{
    public const CommandFlags RunFlags =
        CommandFlags.NoScript | CommandFlags.Stale | CommandFlags.SkipMonitor | CommandFlags.MayReplicate | CommandFlags.NoMandatoryKeys;
    public const CommandFlags ReadFlags =
        CommandFlags.NoScript | CommandFlags.Stale | CommandFlags.SkipMonitor | CommandFlags.ReadOnly | CommandFlags.NoMandatoryKeys;
    public const string Difference =
        "A script that exceeds `busy-reply-threshold` is aborted. Redis instead replies `BUSY` to other clients until it is killed.";

    public const string KillDifference =
        "Always replies `NOTBUSY`, because no other commands run during a script. A script that runs too long is aborted automatically.";

    private const string Complexity = "Depends on the script that is executed.";
    private const string RunArguments = "numkeys:integer [key...] [arg...]";

    /// <summary>The argument index of the first key, which follows the script and <c>numkeys</c>.</summary>
    private const int FirstKey = 3;

    private readonly CommandFlags _readsAtLeader = isRaftEnabled ? CommandFlags.ReadOnly : CommandFlags.None;
    private readonly CommandFlags _changesAtLeader = isRaftEnabled ? CommandFlags.MayReplicate : CommandFlags.None;

    private static readonly string[] OnAllNodes = ["request_policy:all_nodes", "response_policy:all_succeeded"];

    private static readonly string[] HelpText =
    [
        "SCRIPT <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
        "EXISTS <sha1> [<sha1> ...]",
        "    Return information about the existence of the scripts in the script cache.",
        "FLUSH [ASYNC|SYNC]",
        "    Flush the Lua scripts cache. Very dangerous on replicas.",
        "KILL",
        "    Kill the currently executing Lua script.",
        "LOAD <script>",
        "    Load a script into the scripts cache without executing it.",
        "SHOW <sha1>",
        "    Return the source of a script in the script cache.",
        "HELP",
        "    Prints this help.",
    ];

    public IEnumerable<Command> Definitions =>
    [
        new(
            "eval",
            -3,
            RunFlags,
            GetKeySpecification(KeyUse.ReadWrite | KeyUse.Access | KeyUse.Update),
            context => RunText(context, isReadOnly: false))
        {
            Summary = "Execute a Lua script server side", Since = "2.6.0", Complexity = Complexity,
            Arguments = $"script:string {RunArguments}", Difference = Difference,
            IsReadOnlyRequest = static (in request, _) => Shebang.DeclaresNoWrites(request[1]),
        },
        new("eval_ro", -3, ReadFlags, GetKeySpecification(KeyUse.ReadOnly | KeyUse.Access), context => RunText(context, isReadOnly: true))
        {
            Summary = "Execute a read-only Lua script server side", Since = "7.0.0", Complexity = Complexity,
            Arguments = $"script:string {RunArguments}", Difference = Difference,
        },
        new(
            "evalsha",
            -3,
            RunFlags,
            GetKeySpecification(KeyUse.ReadWrite | KeyUse.Access | KeyUse.Update),
            context => RunHash(context, isReadOnly: false))
        {
            Summary = "Execute a Lua script server side", Since = "2.6.0", Complexity = Complexity,
            Arguments = $"sha1:string {RunArguments}", Difference = Difference,
            IsReadOnlyRequest = (in request, _) => cache.Find(request[1]) is { } script && script.Flags.HasFlag(ScriptFlags.NoWrites),
        },
        new(
            "evalsha_ro",
            -3,
            ReadFlags,
            GetKeySpecification(KeyUse.ReadOnly | KeyUse.Access),
            context => RunHash(context, isReadOnly: true))
        {
            Summary = "Execute a read-only Lua script server side", Since = "7.0.0", Complexity = Complexity,
            Arguments = $"sha1:string {RunArguments}", Difference = Difference,
        },
        new("script", -2, CommandFlags.None, KeySpecification.None, static context => context.FailSubcommand())
        {
            Summary = "A container for Lua scripts management commands", Since = "2.6.0", Complexity = "Depends on subcommand.",
            Categories = AclCategories.None,
            Subcommands =
            [
                Define("exists", -3, Exists) with
                {
                    Flags = CommandFlags.NoScript | _readsAtLeader, Summary = "Check existence of scripts in the script cache.",
                    Complexity = "O(N) where N is the number of scripts to check", Arguments = "sha1:string...",
                    Tips = ["request_policy:all_shards", "response_policy:agg_logical_and"],
                },
                Define("flush", -2, Flush) with
                {
                    Flags = CommandFlags.NoScript | _changesAtLeader, Summary = "Remove all the scripts from the script cache.",
                    Complexity = "O(N) where N is the number of cached scripts", Arguments = "[ASYNC | SYNC]", Tips = OnAllNodes,
                },
                Define("help", 2, static context => context.Reply.WriteHelp(HelpText)) with
                {
                    Summary = "Show helpful text about the different subcommands", Since = "5.0.0",
                    Flags = CommandFlags.Loading | CommandFlags.Stale,
                },
                Define("kill", 2, static context => context.Fail("NOTBUSY No scripts in execution right now."u8)) with
                {
                    Summary = "Kill the script currently in execution.", Flags = CommandFlags.NoScript | CommandFlags.AllowBusy,
                    Tips = ["request_policy:all_shards", "response_policy:one_succeeded"],
                    Difference = KillDifference,
                },
                Define("load", 3, Load) with
                {
                    Summary = "Load the specified Lua script into the script cache.",
                    Complexity = "O(N) where N is the length of the script in bytes",
                    Arguments = "script:string", Flags = CommandFlags.NoScript | CommandFlags.Stale | _changesAtLeader, Tips = OnAllNodes,
                    Difference = "In a Raft group, this command and SCRIPT FLUSH are writes that run on the leader. "
                        + "CLIENT PAUSE WRITE delays them.",
                },
                Define("show", 3, Show) with
                {
                    Summary = "Get the source of a script in the script cache.", Since = "8.0.0", Arguments = "sha1:string",
                    Flags = CommandFlags.NoScript | CommandFlags.Stale | _readsAtLeader, Difference = "This is a Valkey command.",
                },
            ],
        },
    ];

    /// <summary>Returns the key specification for a command that runs a script or a function.</summary>
    public static KeySpecification GetKeySpecification(KeyUse use) => new(KeyRange.CountedAt(FirstKey - 1) with
    {
        Use = use,
        Note = use.HasFlag(KeyUse.ReadWrite) ? "We cannot tell how the keys will be used so we assume the worst, RW and UPDATE" : null,
    });

    /// <summary>
    /// Checks that <c>numkeys</c> isn't negative and doesn't exceed the number of arguments. Otherwise, replies with an error and returns
    /// false.
    /// </summary>
    public static bool CheckKeyCount(CommandContext context, long keyCount)
    {
        if (keyCount > context.Count - FirstKey)
        {
            context.Fail("ERR Number of keys can't be greater than number of args"u8);
        }
        else if (keyCount < 0)
        {
            context.Fail("ERR Number of keys can't be negative"u8);
        }

        return keyCount >= 0 && keyCount <= context.Count - FirstKey;
    }

    private static Command Define(string name, int arity, CommandHandler handler) =>
        new($"script|{name}", arity, CommandFlags.NoScript, KeySpecification.None, handler)
    {
        Summary = "", Since = "2.6.0", Complexity = "O(1)",
    };

    private void RunText(CommandContext context, bool isReadOnly)
    {
        engine.NotifyMonitors(context);
        Run(context, Compile(context, 1, cache.GetOrCompile), isReadOnly);
    }

    private void RunHash(CommandContext context, bool isReadOnly)
    {
        engine.NotifyMonitors(context);
        Run(context, Find(context), isReadOnly);
    }

    private void Run(CommandContext context, Script? script, bool isReadOnly)
    {
        if (script is not null
            && context.TryReadInteger(FirstKey - 1, out var keyCount)
            && CheckKeyCount(context, keyCount)
            && EnsureCompiled(context, script))
        {
            engine.Run(context, script, FirstKey, (int)keyCount, isReadOnly);
        }
    }

    private Script? Find(CommandContext context)
    {
        var script = cache.Find(context[1]);
        if (script is null)
        {
            context.Fail("NOSCRIPT No matching script. Please use EVAL."u8);
        }

        return script;
    }

    /// <summary>
    /// Ensures that a script is compiled, or replies with an error and returns false. A script from a log or snapshot is compiled on first
    /// use and may have been accepted by a different server version.
    /// </summary>
    private static bool EnsureCompiled(CommandContext context, Script script) => Compile(context, 1, text =>
    {
        _ = script.Prototype;
        return script;
    }) is not null;

    /// <summary>Compiles the script at the given argument index. If compilation fails, replies with an error and returns null.</summary>
    private static Script? Compile(CommandContext context, int argument, Func<ReadOnlySpan<byte>, Script> compile)
    {
        try
        {
            return compile(context[argument]);
        }
        catch (LuaSyntaxException exception)
        {
            context.Fail($"ERR Error compiling script (new function): {exception.Message}");
        }
        catch (ScriptException exception)
        {
            context.Fail(exception.Message);
        }

        return null;
    }

    private void Load(CommandContext context)
    {
        // A script that is replayed from the log isn't validated again, because it was validated before it was logged.
        var isNew = false;
        if (Compile(context, 2, text => cache.Load(text, context.State.IsReplaying, out isNew)) is not { } script)
        {
            return;
        }

        context.Reply.WriteBulkString(script.Hash);
        if (isNew && isRaftEnabled)
        {
            var effect = context.Propagation.Add(3);
            effect.WriteBulkString("SCRIPT"u8);
            effect.WriteBulkString("LOAD"u8);
            effect.WriteBulkString(script.Text);
        }
    }

    private void Exists(CommandContext context)
    {
        context.Reply.WriteArrayHeader(context.Count - 2);
        for (var i = 2; i < context.Count; i++)
        {
            context.Reply.WriteInteger(cache.Find(context[i]) is null ? 0 : 1);
        }
    }

    private void Show(CommandContext context)
    {
        if (cache.Find(context[2]) is { } script)
        {
            context.Reply.WriteBulkString(script.Text);
        }
        else
        {
            context.Fail("NOSCRIPT No matching script."u8);
        }
    }

    private void Flush(CommandContext context)
    {
        if (context.Count > 3 || (context.Count == 3 && !context.Is(2, "ASYNC"u8) && !context.Is(2, "SYNC"u8)))
        {
            context.Fail("ERR SCRIPT FLUSH only support SYNC|ASYNC option"u8);
            return;
        }

        cache.Clear();
        context.Reply.WriteOk();
        if (isRaftEnabled)
        {
            context.Propagation.Add(context.Count).WriteStrings(context.Request);
        }
    }
}
