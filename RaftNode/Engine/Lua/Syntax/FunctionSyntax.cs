using RaftNode.Lua.Values;

namespace RaftNode.Lua.Syntax;

/// <summary>A local variable.</summary>
internal sealed class LocalVariable(LuaString name)
{
    public LuaString Name => name;

    /// <summary>Whether a function within its own uses it: it has a box then, which lives as long as that function.</summary>
    public bool IsShared { get; set; }

    /// <summary>The register that it has, or its box.</summary>
    public int Register { get; set; }
}

/// <summary>A variable of the functions around a function, and the place where it is found when that function is made.</summary>
/// <param name="Name">The variable's name.</param>
/// <param name="Local">The variable, where it is one of the function just around; null where that has it from outside too.</param>
/// <param name="Index">The variable's index among the outer variables of the function just around.</param>
internal readonly record struct OuterVariable(LuaString Name, LocalVariable? Local, int Index);

/// <summary>A function as it was read, with the names in it resolved.</summary>
/// <param name="around">The function around it, or null for the script as a whole.</param>
/// <param name="line">The line where it begins.</param>
internal sealed class FunctionSyntax(FunctionSyntax? around, int line)
{
    private readonly List<LocalVariable> _visible = [];

    public int Line => line;

    /// <summary>The parameters, and <c>arg</c> behind them where the function takes any number.</summary>
    public List<LocalVariable> Parameters { get; } = [];

    public bool IsVararg { get; set; }

    /// <summary>Whether the body uses <c>...</c>. Otherwise the table <c>arg</c> holds the extra arguments.</summary>
    public bool UsesVararg { get; set; }

    public List<OuterVariable> Outer { get; } = [];

    public Block Body { get; set; } = new([]);

    /// <summary>The number of local variables that can be seen.</summary>
    public int VisibleCount => _visible.Count;

    public void Show(LocalVariable variable) => _visible.Add(variable);

    /// <summary>Hides all but the first local variables.</summary>
    public void HideFrom(int count) => _visible.RemoveRange(count, _visible.Count - count);

    /// <summary>Returns the expression for the variable that a name stands for.</summary>
    public Expression Resolve(LuaString name, int line)
    {
        if (FindLocal(name) is { } local)
        {
            return new LocalExpression(local, line);
        }

        return FindOuter(name) is >= 0 and var index ? new OuterExpression(index, name, line) : new GlobalExpression(name, line);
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

    private int FindOuter(LuaString name)
    {
        var known = Outer.FindIndex(variable => variable.Name.Equals(name));
        if (known >= 0 || around is null)
        {
            return known;
        }

        if (around.FindLocal(name) is { } local)
        {
            local.IsShared = true;
            Outer.Add(new OuterVariable(name, local, 0));
            return Outer.Count - 1;
        }

        var index = around.FindOuter(name);
        if (index < 0)
        {
            return index;
        }

        Outer.Add(new OuterVariable(name, null, index));
        return Outer.Count - 1;
    }
}
