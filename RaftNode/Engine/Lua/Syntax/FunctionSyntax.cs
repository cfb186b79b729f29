using RaftNode.Lua.Values;

namespace RaftNode.Lua.Syntax;

/// <summary>Represents a local variable of a Lua function.</summary>
internal sealed class LocalVariable(LuaString name)
{
    public LuaString Name => name;

    /// <summary>
    /// Gets or sets a value indicating whether a nested function captures the variable. A captured variable is stored in a box so that it
    /// can outlive its scope.
    /// </summary>
    public bool IsCaptured { get; set; }

    /// <summary>Gets or sets the register that holds the variable, or its box if the variable is captured.</summary>
    public int Register { get; set; }
}

/// <summary>Describes an upvalue and where it is found when the closure is created.</summary>
/// <param name="Name">The name of the variable.</param>
/// <param name="Local">
/// The local variable of the enclosing function, or <see langword="null"/> if the variable is also an upvalue there.
/// </param>
/// <param name="Index">The index of the variable among the upvalues of the enclosing function.</param>
internal readonly record struct Upvalue(LuaString Name, LocalVariable? Local, int Index);

/// <summary>Represents a parsed Lua function whose variable names have been resolved.</summary>
/// <param name="enclosing">The enclosing function, or <see langword="null"/> for the main chunk.</param>
/// <param name="line">The line on which the function starts.</param>
internal sealed class FunctionSyntax(FunctionSyntax? enclosing, int line)
{
    private readonly List<LocalVariable> _visible = [];

    public int Line => line;

    /// <summary>Gets the parameters. In a vararg function, they are followed by the implicit <c>arg</c> variable.</summary>
    public List<LocalVariable> Parameters { get; } = [];

    public bool IsVararg { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether the body uses <c>...</c>. If it doesn't, the extra arguments are passed in the <c>arg</c>
    /// table.
    /// </summary>
    public bool UsesVararg { get; set; }

    public List<Upvalue> Upvalues { get; } = [];

    public Block Body { get; set; } = new([]);

    /// <summary>Gets the number of local variables that are currently in scope.</summary>
    public int VisibleCount => _visible.Count;

    public void AddToScope(LocalVariable variable) => _visible.Add(variable);

    /// <summary>Removes all but the first <paramref name="count"/> local variables from scope.</summary>
    public void TruncateScope(int count) => _visible.RemoveRange(count, _visible.Count - count);

    /// <summary>Resolves a name to a local variable, an upvalue, or a global variable, and returns the corresponding expression.</summary>
    public Expression Resolve(LuaString name, int line)
    {
        if (FindLocal(name) is { } local)
        {
            return new LocalExpression(local, line);
        }

        return FindUpvalue(name) is >= 0 and var index ? new UpvalueExpression(index, name, line) : new GlobalExpression(name, line);
    }

    private LocalVariable? FindLocal(LuaString name)
    {
        for (var i = _visible.Count - 1; i >= 0; i--)
        {
            if (_visible[i].Name.Equals(name))
            {
                return _visible[i];
            }
        }

        return null;
    }

    private int FindUpvalue(LuaString name)
    {
        var known = Upvalues.FindIndex(variable => variable.Name.Equals(name));
        if (known >= 0 || enclosing is null)
        {
            return known;
        }

        if (enclosing.FindLocal(name) is { } local)
        {
            local.IsCaptured = true;
            Upvalues.Add(new Upvalue(name, local, 0));
            return Upvalues.Count - 1;
        }

        var index = enclosing.FindUpvalue(name);
        if (index < 0)
        {
            return index;
        }

        Upvalues.Add(new Upvalue(name, null, index));
        return Upvalues.Count - 1;
    }
}
