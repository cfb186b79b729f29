namespace RaftNode.Lua.Execution;

/// <summary>A function that was called and has not returned.</summary>
internal struct CallFrame
{
    /// <summary>The function; null for one of a library.</summary>
    public LuaClosure? Closure;

    /// <summary>The slot of the function on the stack. Its results come there.</summary>
    public int Function;

    /// <summary>The stack slot of the function's first register.</summary>
    public int Base;

    /// <summary>The next instruction.</summary>
    public int Next;

    /// <summary>The number of results that the caller takes; all of them if that is -1.</summary>
    public int Wanted;

    /// <summary>The number of arguments beyond the function's parameters.</summary>
    public int Varargs;

    /// <summary>The number of functions that have left their frame to the next one.</summary>
    public int TailCalls;
}
