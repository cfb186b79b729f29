using System.Text;
using RaftNode.Server.Features.Scripts;

namespace Simulation.Clients;

/// <summary>
/// Wraps commands in Lua scripts and functions. A single-key command returns the same reply whether it runs directly or through a wrapper.
/// </summary>
internal static class LuaWrappers
{
    /// <summary>The value that the <c>version</c> function returns until a client replaces its library.</summary>
    public const string FirstVersion = "none";

    private const string Script = "return redis.call(ARGV[1], KEYS[1], unpack(ARGV, 2))";

    private const string Library = """
        #!lua name=programs
        local function run(keys, args) return redis.call(args[1], keys[1], unpack(args, 2)) end
        redis.register_function('run', run)
        redis.register_function{function_name='read', callback=run, flags={'no-writes'}}
        """;

    private static readonly string Hash = ScriptCache.ComputeHash(Encoding.ASCII.GetBytes(Script));

    /// <summary>
    /// Gets the requests that load the script and function libraries before the clients start. These requests are idempotent.
    /// </summary>
    public static IEnumerable<string[]> Loads { get; } =
        [["SCRIPT", "LOAD", Script], BuildLoadRequest(Library), BuildRequest(["FUNCTION", "version", FirstVersion])];

    /// <summary>Determines whether the commands can be run from a script or function.</summary>
    public static bool CanRun(string[][] commands) =>
        !commands.Any(command => command[0] is "BLPOP" or "XGROUP" or "SCRIPT" or "FUNCTION" or "FCALL_RO");

    /// <summary>Builds the request that executes a command.</summary>
    /// <param name="command">
    /// The command. The pseudo-command <c>FUNCTION name text</c> loads a library whose function returns the text.
    /// </param>
    /// <param name="runner">Specifies how the command is executed.</param>
    /// <param name="isRead">Whether the command is read-only and can therefore be served by a follower.</param>
    public static string[] BuildRequest(string[] command, Runner runner = Runner.Client, bool isRead = false) => (runner, command) switch
    {
        (Runner.Script, [var name, var key, .. var rest]) => [isRead ? "EVALSHA_RO" : "EVALSHA", Hash, "1", key, name, .. rest],
        (Runner.Function, [var name, var key, .. var rest]) =>
            [.. isRead ? (string[])["FCALL_RO", "read"] : ["FCALL", "run"], "1", key, name, .. rest],
        (_, ["FUNCTION", var name, var text]) => BuildLoadRequest(
            $"#!lua name={name}\nredis.register_function{{function_name='{name}', "
            + $"callback=function() return '{text}' end, flags={{'no-writes'}}}}"),
        _ => command,
    };

    private static string[] BuildLoadRequest(string library) => ["FUNCTION", "LOAD", "REPLACE", library];
}

/// <summary>Specifies how a command is executed.</summary>
internal enum Runner
{
    /// <summary>The client sends the command directly.</summary>
    Client,
    Script,
    Function,

    /// <summary>The client serves the read from its near cache.</summary>
    Cache,
}
