using System.Runtime.CompilerServices;
using RaftNode.Lua.Syntax;

namespace RaftNode.Lua.Compiler;

/// <summary>
/// Counts how deep expressions are within each other. A chain such as <c>a and a and a</c> is as deep as it is long. The limit is a number,
/// and not the stack that is left: a script that one server accepts compiles on all others.
/// </summary>
internal sealed class Nesting
{
    /// <summary>A sum of 1,500 numbers, with the stack of a thread several times as large as that takes.</summary>
    private const int MaxDepth = 3000;

    private int _depth;

    /// <summary>Goes one deeper.</summary>
    /// <exception cref="LuaSyntaxException">That is too deep.</exception>
    public void Enter()
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (++_depth > MaxDepth)
        {
            throw new LuaSyntaxException("chunk has too many syntax levels");
        }
    }

    public void Leave() => _depth--;
}
