using System.Text;
using RaftNode.Server.Features.Scripts;

namespace Simulation.Clients;

/// <summary>Scripts and functions. Any command with one key can be left to one of them, and has the same reply then.</summary>
internal static class Programs
{
    /// <summary>The answer of a library's function before a client has loaded another library.</summary>
    public const string FirstVersion = "none";

    private const string Script = "return redis.call(ARGV[1], KEYS[1], unpack(ARGV, 2))";

    private const string Library = """
        #!lua name=programs
        local function run(keys, args) return redis.call(args[1], keys[1], unpack(args, 2)) end
        redis.register_function('run', run)
        redis.register_function{function_name='read', callback=run, flags={'no-writes'}}
        """;

    private static readonly string Hash = ScriptCache.HashOf(Encoding.ASCII.GetBytes(Script));

    /// <summary>The requests that have to be made before clients begin. They may be made twice.</summary>
    public static IEnumerable<string[]> Loads { get; } = [["SCRIPT", "LOAD", Script], LoadOf(Library), RequestOf(["FUNCTION", "version", FirstVersion])];

    /// <summary>Whether programs can execute some commands.</summary>
    public static bool CanRun(string[][] commands) => !commands.Any(command => command[0] is "BLPOP" or "XGROUP" or "SCRIPT" or "FUNCTION" or "FCALL_RO");

    /// <summary>The request that has a command executed.</summary>
    /// <param name="command">The command. <c>FUNCTION name text</c> stands for loading a library whose function answers the text.</param>
    /// <param name="runner">The runner that executes it.</param>
    /// <param name="isRead">Whether it changes nothing, so that a follower may be asked.</param>
    public static string[] RequestOf(string[] command, Runner runner = Runner.Client, bool isRead = false) => (runner, command) switch
    {
        (Runner.Script, [var name, var key, .. var rest]) => [isRead ? "EVALSHA_RO" : "EVALSHA", Hash, "1", key, name, .. rest],
        (Runner.Function, [var name, var key, .. var rest]) => [.. isRead ? (string[])["FCALL_RO", "read"] : ["FCALL", "run"], "1", key, name, .. rest],
        (_, ["FUNCTION", var name, var text]) => LoadOf($"#!lua name={name}\nredis.register_function{{function_name='{name}', callback=function() return '{text}' end, flags={{'no-writes'}}}}"),
        _ => command,
    };

    private static string[] LoadOf(string library) => ["FUNCTION", "LOAD", "REPLACE", library];
}

/// <summary>The runner that executes a command.</summary>
internal enum Runner
{
    /// <summary>The client asks for it.</summary>
    Client,
    Script,
    Function,

    /// <summary>The client reads its near cache.</summary>
    Cache,
}
