using RaftNode.Lua.Values;

namespace RaftNode.Lua.Compiler;

/// <summary>The code of a function. It does not change, so any number of instances of Lua can share it.</summary>
internal sealed class FunctionPrototype
{
    /// <summary>The name of the script, with its mark.</summary>
    public required string Script { get; init; }

    /// <summary>The line where the function begins; 0 for a script as a whole.</summary>
    public required int Line { get; init; }

    public required Instruction[] Code { get; init; }

    /// <summary>The line of each instruction.</summary>
    public required int[] Lines { get; init; }

    public required LuaValue[] Constants { get; init; }

    /// <summary>The functions that are nested in this function.</summary>
    public required FunctionPrototype[] Functions { get; init; }

    /// <summary>The places of the outer variables that the function takes when it is made.</summary>
    public required Capture[] Captures { get; init; }

    /// <summary>The names of operands in the script, by instruction and operand, for errors.</summary>
    public required IReadOnlyDictionary<(int Instruction, int Operand), ValueName> Names { get; init; }

    public required int ParameterCount { get; init; }

    public required bool IsVararg { get; init; }

    /// <summary>Whether a table <c>arg</c> has the arguments behind the parameters.</summary>
    public required bool HasArg { get; init; }

    public required int RegisterCount { get; init; }
}

/// <summary>The place of a variable in the function just around.</summary>
/// <param name="IsLocal">Whether it is a local variable of that one.</param>
/// <param name="Index">The register of its box then; else its place among those that it has from outside.</param>
internal readonly record struct Capture(bool IsLocal, int Index);

/// <summary>The name of a value in a script.</summary>
/// <param name="Kind"><c>global</c>, <c>local</c>, <c>upvalue</c>, <c>field</c> or <c>method</c>.</param>
/// <param name="Name">The name of the variable, field or method.</param>
internal readonly record struct ValueName(string Kind, LuaString Name);
