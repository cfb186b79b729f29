namespace RaftNode.Lua.Execution;

/// <summary>Represents an active function call on a Lua thread's call stack.</summary>
internal struct CallFrame
{
    /// <summary>The Lua closure that is running, or <see langword="null"/> for a built-in function.</summary>
    public LuaClosure? Closure;

    /// <summary>The stack slot that holds the function. The results are stored starting at this slot.</summary>
    public int Function;

    /// <summary>The stack slot of the function's first register.</summary>
    public int Base;

    /// <summary>The index of the next instruction to execute.</summary>
    public int Next;

    /// <summary>The number of results that the caller expects, or -1 for all results.</summary>
    public int Wanted;

    /// <summary>The number of variable arguments that were passed in addition to the declared parameters.</summary>
    public int Varargs;

    /// <summary>The number of tail calls that have reused this frame.</summary>
    public int TailCalls;
}
