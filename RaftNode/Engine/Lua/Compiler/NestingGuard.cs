using System.Runtime.CompilerServices;
using RaftNode.Lua.Syntax;

namespace RaftNode.Lua.Compiler;

/// <summary>
/// Limits the nesting depth of expressions during compilation. Each operator in a chain such as <c>a and a and a</c> adds a level.
/// </summary>
/// <remarks>
/// The limit is a fixed number instead of the remaining stack space, so a script that compiles on one server compiles on every server.
/// </remarks>
internal sealed class NestingGuard
{
    /// <summary>The maximum nesting depth. Compiling at this depth uses only a fraction of a thread's stack.</summary>
    private const int MaxDepth = 3000;

    private int _depth;

    /// <summary>Enters a nested expression.</summary>
    /// <exception cref="LuaSyntaxException">The maximum nesting depth is exceeded.</exception>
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
