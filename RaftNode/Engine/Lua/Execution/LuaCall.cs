using RaftNode.Lua.Values;

namespace RaftNode.Lua.Execution;

/// <summary>A call of a function of a library: its arguments, and where its results go.</summary>
/// <param name="thread">The thread that calls it.</param>
/// <param name="first">The slot of the first argument.</param>
/// <param name="count">The number of arguments.</param>
internal readonly ref struct LuaCall(LuaThread thread, int first, int count)
{
    public LuaThread Thread => thread;

    public LuaState State => thread.State;

    /// <summary>The slot of the first argument.</summary>
    public int First => first;

    public int Count => count;

    /// <summary>An argument, from 0 on; nil where there is none.</summary>
    public LuaValue this[int index] => index < count ? thread[first + index] : default;

    /// <summary>Returns a value behind those before it.</summary>
    /// <returns>1, the result count of a function that returns only this value.</returns>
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

    /// <summary>Returns nil and a reason.</summary>
    public int Refuse(string reason) => Return(default, LuaString.Of(reason));

    public LuaTable Table(int index) => this[index].As<LuaTable>() ?? throw TypeError(index, "table");

    /// <summary>A string, or the text of a number.</summary>
    public LuaString Text(int index)
    {
        var text = LuaThread.TextOf(this[index]) ?? throw TypeError(index, "string");
        State.Step(text.Length);
        return text;
    }

    public LuaString? TextOrNull(int index) => this[index].IsNil ? null : Text(index);

    public double Number(int index) => LuaThread.TryConvert(this[index], out var number) ? number : throw TypeError(index, "number");

    public double Number(int index, double otherwise) => this[index].IsNil ? otherwise : Number(index);

    /// <summary>An integer argument, without its fraction.</summary>
    public long Integer(int index) => ToInteger(Number(index));

    public long Integer(int index, long otherwise) => this[index].IsNil ? otherwise : Integer(index);

    public LuaFunction Function(int index) => this[index].As<LuaFunction>() ?? throw TypeError(index, "function");

    /// <summary>Any value, which has to be there.</summary>
    public LuaValue Any(int index) => index < count ? this[index] : throw ArgumentError(index, "value expected");

    /// <summary>An error with the place where the function was called.</summary>
    public LuaException Error(string message) => thread.CallerError(message);

    /// <summary>The error that an argument has the wrong type.</summary>
    public LuaException TypeError(int index, string expected) =>
        ArgumentError(index, $"{expected} expected, got {(index < count ? this[index].TypeName : "no value")}");

    /// <summary>The error that an argument is wrong.</summary>
    public LuaException ArgumentError(int index, string problem)
    {
        var called = thread.CalledName;
        var name = called?.Name.ToString() ?? "?";

        // The object of a method is none of the arguments that the caller has written.
        var number = called is { Kind: "method" } ? index : index + 1;
        return Error(number == 0 ? $"calling '{name}' on bad self ({problem})" : $"bad argument #{number} to '{name}' ({problem})");
    }

    /// <summary>Truncates a number as a cast in C does.</summary>
    public static long ToInteger(double number) => number is >= long.MinValue and < long.MaxValue ? (long)number : long.MinValue;
}
