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
            AsString(call[0]) ?? throw CreateError("first argument to redis.register_function must be a string"),
            null,
            ScriptFlags.Declared,
            call[1].As<LuaFunction>() ?? throw CreateError("second argument to redis.register_function must be a function")),
        _ => throw CreateError("wrong number of arguments to redis.register_function"),
    };

    /// <summary>Creates the exception for an invalid function registration.</summary>
    public static LuaException CreateError(string text) => new(RedisLibrary.Error(text));

    private static Function ReadNamed(in LuaValue value)
    {
        if (!value.Is<LuaTable>(out var table))
        {
            throw CreateError(
                "calling redis.register_function with a single argument is only applicable to Lua table (representing named arguments).");
        }

        string? name = null;
        LuaString? description = null;
        LuaFunction? body = null;
        var flags = ScriptFlags.Declared;
        LuaValue key = default;
        while (table.Next(ref key, out var argument) == true)
        {
            var option = AsString(key) ?? throw CreateError("named argument key given to redis.register_function is not a string");
            switch (option.ToLowerInvariant())
            {
                case "function_name":
                    name = AsString(argument)
                        ?? throw CreateError("function_name argument given to redis.register_function must be a string");
                    break;
                case "description":
                    description = LuaThread.ToLuaString(argument)
                        ?? throw CreateError("description argument given to redis.register_function must be a string");
                    break;
                case "callback":
                    body = argument.As<LuaFunction>()
                        ?? throw CreateError("callback argument given to redis.register_function must be a function");
                    break;
                case "flags":
                    flags = ParseFlags(
                        argument.As<LuaTable>()
                            ?? throw CreateError("flags argument to redis.register_function must be a table representing function flags"));
                    break;
                default:
                    throw CreateError("unknown argument given to redis.register_function");
            }
        }

        return new Function(
            name ?? throw CreateError("redis.register_function must get a function name argument"),
            description,
            flags,
            body ?? throw CreateError("redis.register_function must get a callback argument"));
    }

    private static ScriptFlags ParseFlags(LuaTable table)
    {
        var flags = ScriptFlags.Declared;
        for (var i = 1; !table[i].IsNil; i++)
        {
            flags |= (AsString(table[i]) is { } name ? Shebang.FindFlag(name.ToLowerInvariant()) : null)
                ?? throw CreateError("unknown flag given");
        }

        return flags;
    }

    private static string? AsString(in LuaValue value) => LuaThread.ToLuaString(value)?.ToString();
}
