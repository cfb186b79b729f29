using System.Text;
using RaftNode.Commands;
using RaftNode.Commands.Keys;
using RaftNode.Persistence.Rdb;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Scripts.Functions;

/// <summary>
/// Implements the FUNCTION, FCALL and FCALL_RO commands. See https://redis.io/docs/latest/develop/programmability/functions-intro/
/// </summary>
/// <param name="libraries">The loaded function libraries.</param>
/// <param name="engine">The engine that runs the functions.</param>
/// <param name="settings">The RDB settings used to serialize libraries.</param>
/// <param name="isRaftEnabled">Whether this server is in a Raft group, where the leader has the most recently loaded libraries.</param>
internal sealed class FunctionCommands(FunctionLibraries libraries, ScriptEngine engine, RdbSettings settings, bool isRaftEnabled)
{
    private const CommandFlags WriteFlags = CommandFlags.NoScript | CommandFlags.Write;
    private const string RunArguments = "function:string numkeys:integer [key...] [arg...]";

    /// <summary>The argument index of the first key, which follows the function name and <c>numkeys</c>.</summary>
    private const int FirstKey = 3;

    private static readonly string[] OnAllShards = ["request_policy:all_shards", "response_policy:all_succeeded"];

    private static readonly string[] HelpText =
    [
        "FUNCTION <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
        "DELETE <library>",
        "    Delete a library and its functions.",
        "DUMP",
        "    Return all libraries as a serialized payload for FUNCTION RESTORE.",
        "FLUSH [ASYNC|SYNC]",
        "    Delete all libraries.",
        "KILL",
        "    Kill the currently running function.",
        "LIST [LIBRARYNAME <pattern>] [WITHCODE]",
        "    List the libraries and their functions. WITHCODE includes the source code.",
        "LOAD [REPLACE] <code>",
        "    Load a library. REPLACE overwrites an existing library with the same name.",
        "RESTORE <payload> [FLUSH|APPEND|REPLACE]",
        "    Restore libraries from a payload. FLUSH deletes all libraries first, and REPLACE overwrites those with the same name.",
        "STATS",
        "    Return the running function and the number of libraries and functions.",
        "HELP",
        "    Print this help.",
    ];

    private readonly CommandFlags _readFlags = CommandFlags.NoScript | (isRaftEnabled ? CommandFlags.ReadOnly : CommandFlags.None);

    public IEnumerable<Command> Definitions =>
    [
        new("fcall", -3, ScriptCommands.RunFlags, ScriptCommands.GetKeySpecification(KeyUse.ReadWrite | KeyUse.Access | KeyUse.Update),
            context => Run(context, isReadOnly: false))
        {
            Summary = "Invoke a function", Since = "7.0.0",
            Complexity = "Depends on the function that is executed.", Arguments = RunArguments,
            Difference = ScriptCommands.Difference,
            IsReadOnlyRequest = IsReadOnlyRequest,
        },
        new("fcall_ro", -3, ScriptCommands.ReadFlags, ScriptCommands.GetKeySpecification(KeyUse.ReadOnly | KeyUse.Access),
            context => Run(context, isReadOnly: true))
        {
            Summary = "Invoke a read-only function", Since = "7.0.0",
            Complexity = "Depends on the function that is executed.", Arguments = RunArguments,
            Difference = ScriptCommands.Difference,
        },
        new("function", -2, CommandFlags.None, KeySpecification.None, static context => context.FailSubcommand())
        {
            Summary = "A container for function commands", Since = "7.0.0", Complexity = "Depends on subcommand.",
            Categories = AclCategories.None,
            Subcommands =
            [
                Define("delete", 3, WriteFlags, Delete) with
                {
                    Summary = "Delete a library and its functions", Arguments = "library-name:string", Tips = OnAllShards,
                },
                Define("dump", 2, _readFlags, Dump) with
                {
                    Summary = "Dump all libraries into a serialized payload",
                    Complexity = "O(N) where N is the total size of the libraries",
                },
                Define("flush", -2, WriteFlags, Flush) with
                {
                    Summary = "Delete all libraries", Complexity = "O(N) where N is the number of functions", Arguments = "[ASYNC | SYNC]",
                    Tips = OnAllShards,
                },
                Define("help", 2, CommandFlags.Loading | CommandFlags.Stale, static context => context.Reply.WriteHelp(HelpText)) with
                {
                    Summary = "Show helpful text about the different subcommands",
                },
                Define(
                    "kill", 2, CommandFlags.NoScript | CommandFlags.AllowBusy,
                    static context => context.Fail("NOTBUSY No scripts in execution right now."u8)) with
                {
                    Summary = "Kill the currently running function", Tips = ["request_policy:all_shards", "response_policy:one_succeeded"],
                    Difference = ScriptCommands.KillDifference,
                },
                Define("list", -2, _readFlags, List) with
                {
                    Summary = "List the libraries and their functions", Complexity = "O(N) where N is the number of functions",
                    Arguments = "[LIBRARYNAME library-name-pattern:string] [WITHCODE]", Tips = ["nondeterministic_output_order"],
                },
                Define("load", -3, WriteFlags | CommandFlags.DenyOutOfMemory, Load) with
                {
                    Summary = "Load a library",
                    Complexity = "O(N) where N is the size of the library", Arguments = "[REPLACE] function-code:string",
                    Tips = OnAllShards,
                },
                Define("restore", -3, WriteFlags | CommandFlags.DenyOutOfMemory, Restore) with
                {
                    Summary = "Restore libraries from a serialized payload", Complexity = "O(N) where N is the size of the payload",
                    Arguments = "serialized-value:string [FLUSH | APPEND | REPLACE]", Tips = OnAllShards,
                },
                Define("stats", 2, CommandFlags.NoScript | CommandFlags.AllowBusy, Stats) with
                {
                    Summary = "Get the number of libraries and functions",
                    Tips = ["nondeterministic_output", "request_policy:all_shards", "response_policy:special"],
                },
            ],
        },
    ];

    private static Command Define(string name, int arity, CommandFlags flags, CommandHandler handler) =>
        new($"function|{name}", arity, flags, KeySpecification.None, handler)
    {
        Summary = "", Since = "7.0.0", Complexity = "O(1)",
    };

    /// <summary>
    /// Returns whether an FCALL request is read-only. A call that is queued in a transaction counts as a write because the function could
    /// be replaced before EXEC.
    /// </summary>
    private bool IsReadOnlyRequest(in RespRequest request, bool isQueued) =>
        !isQueued && libraries.All.FindFunction(request[1]) is { } function && function.Flags.HasFlag(ScriptFlags.NoWrites);

    private void Run(CommandContext context, bool isReadOnly)
    {
        engine.NotifyMonitors(context);
        if (libraries.All.FindFunction(context[1]) is not { } function)
        {
            context.Fail("ERR Function not found"u8);
        }
        else if (context.TryReadInteger(FirstKey - 1, "ERR Bad number of keys provided"u8, out var keyCount)
            && ScriptCommands.CheckKeyCount(context, keyCount))
        {
            engine.Run(context, function, FirstKey, (int)keyCount, isReadOnly);
        }
    }

    private void Load(CommandContext context)
    {
        var last = context.Count - 1;
        var replaces = false;
        for (var i = 2; i < last; i++)
        {
            if (!context.Is(i, "REPLACE"u8))
            {
                context.Fail($"ERR Unknown option given: {Encoding.UTF8.GetString(context[i])}");
                return;
            }

            replaces = true;
        }

        Change(context, () =>
        {
            var text = context[last].ToArray();
            if (context.State.IsReplaying)
            {
                libraries.AddReplayed(text);
                return;
            }

            context.Reply.WriteBulkString(libraries.Load(text, replaces).Name);
        });
    }

    private void Restore(CommandContext context)
    {
        if (context.Count > 4)
        {
            context.FailSubcommand();
            return;
        }

        var (replaces, clears) = (context.Count == 4 && context.Is(3, "REPLACE"u8), context.Count == 4 && context.Is(3, "FLUSH"u8));
        if (context.Count == 4 && !replaces && !clears && !context.Is(3, "APPEND"u8))
        {
            context.Fail("ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE."u8);
        }
        else if (!DumpPayload.IsValid(context[2]))
        {
            context.Fail("ERR DUMP payload version or checksum are wrong"u8);
        }
        else
        {
            Change(context, () =>
            {
                var texts = LibraryPayload.Read(context[2]);
                if (!context.State.IsReplaying)
                {
                    libraries.Restore(texts, replaces, clears);
                    PropagateRestore(context, texts);
                }
                else
                {
                    if (clears)
                    {
                        libraries.Clear();
                    }

                    texts.ToList().ForEach(libraries.AddReplayed);
                }

                context.Reply.WriteOk();
            });
        }
    }

    /// <summary>
    /// Propagates FUNCTION RESTORE with the payload reserialized in this server's RDB version, because a replica might reject a newer
    /// version.
    /// </summary>
    private void PropagateRestore(CommandContext context, IReadOnlyList<byte[]> texts)
    {
        var effect = context.Propagation.Add(context.Count);
        for (var i = 0; i < context.Count; i++)
        {
            effect.WriteBulkString(i == 2 ? LibraryPayload.Create(texts, settings) : context[i]);
        }
    }

    private void Delete(CommandContext context)
    {
        if (!libraries.Remove(Encoding.Latin1.GetString(context[2])))
        {
            context.Fail("ERR Library not found"u8);
            return;
        }

        context.LibrariesChanged();
        context.Reply.WriteOk();
    }

    private void Flush(CommandContext context)
    {
        if (context.Count > 3)
        {
            context.FailSubcommand();
        }
        else if (context.Count == 3 && !context.Is(2, "ASYNC"u8) && !context.Is(2, "SYNC"u8))
        {
            context.Fail("ERR FUNCTION FLUSH only supports SYNC|ASYNC option"u8);
        }
        else
        {
            libraries.Clear();
            context.LibrariesChanged();
            context.Reply.WriteOk();
        }
    }

    private void Dump(CommandContext context) =>
        context.Reply.WriteBulkString(LibraryPayload.Create(libraries.All.Libraries.Select(static library => library.Text), settings));

    private void List(CommandContext context)
    {
        byte[]? pattern = null;
        var hasCode = false;
        for (var i = 2; i < context.Count; i++)
        {
            if (!hasCode && context.Is(i, "WITHCODE"u8))
            {
                hasCode = true;
            }
            else if (pattern is null && context.Is(i, "LIBRARYNAME"u8))
            {
                if (++i == context.Count)
                {
                    context.Fail("ERR library name argument was not given"u8);
                    return;
                }

                pattern = context[i].ToArray();
            }
            else
            {
                context.Fail($"ERR Unknown argument {Encoding.UTF8.GetString(context[i])}");
                return;
            }
        }

        LibraryListing.Write(
            context.Reply,
            [.. libraries.All.Libraries.Where(library => pattern is null || Glob.Matches(pattern, Encoding.ASCII.GetBytes(library.Name)))],
            hasCode);
    }

    private void Stats(CommandContext context) => LibraryListing.WriteStatistics(context.Reply, libraries.All);

    /// <summary>Runs an action that modifies the libraries, and converts script and RDB exceptions to error replies.</summary>
    private static void Change(CommandContext context, Action change)
    {
        try
        {
            change();
            context.LibrariesChanged();
        }
        catch (ScriptException exception)
        {
            context.Fail(exception.Message);
        }
        catch (RdbException exception)
        {
            context.Fail($"ERR {exception.Reason}");
        }
    }
}
