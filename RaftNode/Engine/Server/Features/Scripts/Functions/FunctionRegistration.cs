using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;

namespace RaftNode.Server.Features.Scripts.Functions;

/// <summary>
/// Parses the arguments of <c>redis.register_function</c>, which are either a name and a callback or a table of named arguments. See
/// https://redis.io/docs/latest/develop/programmability/functions-intro/
/// </summary>
internal static class FunctionRegistration
{
    /// <summary>Creates a function from the arguments of a <c>redis.register_function</c> call.</summary>
    /// <exception cref="LuaException">The arguments are invalid.</exception>
    public static Function Read(in LuaCall call) => call.Count switch
    {
        1 => ReadNamed(call[0]),
        2 => new Function(
            NameOf(call[0]) ?? throw Problem("first argument to redis.register_function must be a string"),
            null,
            ScriptFlags.Declared,
            call[1].As<LuaFunction>() ?? throw Problem("second argument to redis.register_function must be a function")),
        _ => throw Problem("wrong number of arguments to redis.register_function"),
    };

    /// <summary>Creates the exception for an invalid function registration.</summary>
    public static LuaException Problem(string text) => new(RedisLibrary.Error(text));

    private static Function ReadNamed(in LuaValue value)
    {
        if (!value.Is<LuaTable>(out var table))
        {
            throw Problem(
                "calling redis.register_function with a single argument is only applicable to Lua table (representing named arguments).");
        }

        string? name = null;
        LuaString? description = null;
        LuaFunction? body = null;
        var flags = ScriptFlags.Declared;
        LuaValue key = default;
        while (table.Next(ref key, out var argument) == true)
        {
            var option = NameOf(key) ?? throw Problem("named argument key given to redis.register_function is not a string");
            switch (option.ToLowerInvariant())
            {
                case "function_name":
                    name = NameOf(argument) ?? throw Problem("function_name argument given to redis.register_function must be a string");
                    break;
                case "description":
                    description = LuaThread.TextOf(argument)
                        ?? throw Problem("description argument given to redis.register_function must be a string");
                    break;
                case "callback":
                    body = argument.As<LuaFunction>()
                        ?? throw Problem("callback argument given to redis.register_function must be a function");
                    break;
                case "flags":
                    flags = FlagsOf(
                        argument.As<LuaTable>()
                            ?? throw Problem("flags argument to redis.register_function must be a table representing function flags"));
                    break;
                default:
                    throw Problem("unknown argument given to redis.register_function");
            }
        }

        return new Function(
            name ?? throw Problem("redis.register_function must get a function name argument"),
            description,
            flags,
            body ?? throw Problem("redis.register_function must get a callback argument"));
    }

    private static ScriptFlags FlagsOf(LuaTable table)
    {
        var flags = ScriptFlags.Declared;
        for (var i = 1; !table[i].IsNil; i++)
        {
            flags |= (NameOf(table[i]) is { } name ? Shebang.FlagOf(name.ToLowerInvariant()) : null) ?? throw Problem("unknown flag given");
        }

        return flags;
    }

    private static string? NameOf(in LuaValue value) => LuaThread.TextOf(value)?.ToString();
}
