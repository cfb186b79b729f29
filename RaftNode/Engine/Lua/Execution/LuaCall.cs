using RaftNode.Lua.Values;

namespace RaftNode.Lua.Execution;

/// <summary>Provides a built-in function with access to its arguments and lets it return results.</summary>
/// <param name="thread">The calling Lua thread.</param>
/// <param name="first">The stack slot of the first argument.</param>
/// <param name="count">The number of arguments.</param>
internal readonly ref struct LuaCall(LuaThread thread, int first, int count)
{
    public LuaThread Thread => thread;

    public LuaState State => thread.State;

    /// <summary>Gets the stack slot of the first argument.</summary>
    public int First => first;

    public int Count => count;

    /// <summary>Gets the argument at a zero-based index, or nil if the argument is missing.</summary>
    public LuaValue this[int index] => index < count ? thread[first + index] : default;

    /// <summary>Pushes a return value after any values that have already been pushed.</summary>
    /// <returns>The value 1, which is the result count of a function that returns only this value.</returns>
    public int Return(in LuaValue value)
    {
        if (value.Is<LuaString>(out var text))
        {
            State.Step(text.Length);
        }

        thread.Push(value);
        return 1;
    }

    public int Return(in LuaValue value, in LuaValue second)
    {
        thread.Push(value);
        thread.Push(second);
        return 2;
    }

    /// <summary>Returns nil and an error message to the script, which is the Lua convention for reporting a failure.</summary>
    public int ReturnError(string reason) => Return(default, LuaString.Of(reason));

    public LuaTable Table(int index) => this[index].As<LuaTable>() ?? throw TypeError(index, "table");

    /// <summary>Returns a string argument. A number is converted to a string, and any other type raises an error.</summary>
    public LuaString Text(int index)
    {
        var text = LuaThread.ToLuaString(this[index]) ?? throw TypeError(index, "string");
        State.Step(text.Length);
        return text;
    }

    public LuaString? TextOrNull(int index) => this[index].IsNil ? null : Text(index);

    public double Number(int index) => LuaThread.TryConvert(this[index], out var number) ? number : throw TypeError(index, "number");

    public double Number(int index, double otherwise) => this[index].IsNil ? otherwise : Number(index);

    /// <summary>Returns a numeric argument, truncated to an integer.</summary>
    public long Integer(int index) => ToInteger(Number(index));

    public long Integer(int index, long otherwise) => this[index].IsNil ? otherwise : Integer(index);

    public LuaFunction Function(int index) => this[index].As<LuaFunction>() ?? throw TypeError(index, "function");

    /// <summary>Returns an argument of any type, or raises an error if the argument is missing.</summary>
    public LuaValue Any(int index) => index < count ? this[index] : throw ArgumentError(index, "value expected");

    /// <summary>Creates an error whose message is prefixed with the source location of the call.</summary>
    public LuaException Error(string message) => thread.CallerError(message);

    /// <summary>Creates the error for an argument that has the wrong type.</summary>
    public LuaException TypeError(int index, string expected) =>
        ArgumentError(index, $"{expected} expected, got {(index < count ? this[index].TypeName : "no value")}");

    /// <summary>Creates a "bad argument" error for the argument at the given index.</summary>
    public LuaException ArgumentError(int index, string message)
    {
        var called = thread.CalledName;
        var name = called?.Name.ToString() ?? "?";

        // In a method call, don't count the implicit self argument.
        var number = called is { Kind: "method" } ? index : index + 1;
        return Error(number == 0 ? $"calling '{name}' on bad self ({message})" : $"bad argument #{number} to '{name}' ({message})");
    }

    /// <summary>Truncates a number to an integer in the same way as a C cast on x86-64.</summary>
    public static long ToInteger(double number) => number is >= long.MinValue and < long.MaxValue ? (long)number : long.MinValue;
}
