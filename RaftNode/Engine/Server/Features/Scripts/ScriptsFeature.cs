using RaftNode.Commands;
using RaftNode.Server.Configuration;
using RaftNode.Server.Features.Scripts.Functions;
using RaftNode.Store.Scripts;

namespace RaftNode.Server.Features.Scripts;

/// <summary>Provides Lua scripting and Redis functions.</summary>
internal sealed class ScriptsFeature : Feature
{
    private readonly ScriptSettings _settings = new();

    public override IEnumerable<Setting> Settings(ServerConfiguration configuration) =>
    [
        Setting.Number(
            "busy-reply-threshold", () => _settings.TimeoutMilliseconds, value => _settings.TimeoutMilliseconds = value, 0, long.MaxValue),
    ];

    public override FeatureParts Attach(ServerContext server)
    {
        var isRaftEnabled = server.Configuration.Raft.IsEnabled;
        var cache = new ScriptCache(isRaftEnabled ? server.State.Scripts : new ScriptSources());
        var engine = new ScriptEngine(new ScriptCalls(server, _settings), _settings, server.Time, server.Log);

        // As in Redis, functions use a separate Lua state, so they are isolated from EVAL scripts.
        var functionEngine = new ScriptEngine(new ScriptCalls(server, _settings), _settings, server.Time, server.Log);
        var libraries = new FunctionLibraries(functionEngine, server.State.Libraries, server.Log);
        var functions = new FunctionCommands(libraries, functionEngine, server.Configuration.Rdb, isRaftEnabled);
        return new FeatureParts
        {
            Commands = CommandGroup.Scripting.Of(new ScriptCommands(cache, engine, isRaftEnabled).Definitions, functions.Definitions),
            Debugging =
            [
                new DebugSubcommand(
                    "SET-DISABLE-DENY-SCRIPTS", 3, 3,
                    ["SET-DISABLE-DENY-SCRIPTS <0|1>", "    Setting it to 1 allows scripts to call noscript commands."], AllowAllCommands),
            ],
            Info =
            [
                new InfoSection("Memory", () =>
                [
                    ("used_memory_scripts_eval", cache.Bytes),
                    ("number_of_cached_scripts", cache.Count),
                    ("number_of_functions", libraries.All.FunctionCount),
                    ("number_of_libraries", libraries.All.Libraries.Count),
                ]),
            ],
        };
    }

    private void AllowAllCommands(CommandContext context)
    {
        _settings.AllowsAllCommands = context.Is(2, "1"u8);
        context.Reply.WriteOk();
    }
}
