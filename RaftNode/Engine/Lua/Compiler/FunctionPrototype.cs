using RaftNode.Lua.Values;

namespace RaftNode.Lua.Compiler;

/// <summary>Represents a compiled Lua function. Prototypes are immutable, so multiple Lua states can share them.</summary>
internal sealed class FunctionPrototype
{
    /// <summary>Gets the chunk name of the script, including any <c>@</c> or <c>=</c> prefix.</summary>
    public required string Script { get; init; }

    /// <summary>Gets the line on which the function is defined, or 0 for the main chunk.</summary>
    public required int Line { get; init; }

    public required Instruction[] Code { get; init; }

    /// <summary>Gets the source line of each instruction.</summary>
    public required int[] Lines { get; init; }

    public required LuaValue[] Constants { get; init; }

    /// <summary>Gets the prototypes of the functions that are nested in this function.</summary>
    public required FunctionPrototype[] Functions { get; init; }

    /// <summary>Gets the descriptors of the upvalues that are captured when a closure is created.</summary>
    public required Capture[] Captures { get; init; }

    /// <summary>Gets the source names of operands for error messages, keyed by instruction and operand.</summary>
    public required IReadOnlyDictionary<(int Instruction, int Operand), ValueName> Names { get; init; }

    public required int ParameterCount { get; init; }

    public required bool IsVararg { get; init; }

    /// <summary>Gets a value indicating whether the function receives its extra arguments in the legacy <c>arg</c> table.</summary>
    public required bool HasArg { get; init; }

    public required int RegisterCount { get; init; }
}

/// <summary>Describes where an upvalue is found in the enclosing function.</summary>
/// <param name="IsLocal">Whether the upvalue is a local variable of the enclosing function.</param>
/// <param name="Index">The register of the local variable, or otherwise the index of the enclosing function's upvalue.</param>
internal readonly record struct Capture(bool IsLocal, int Index);

/// <summary>Describes how a script refers to a value, for use in error messages.</summary>
/// <param name="Kind">The kind of name: <c>global</c>, <c>local</c>, <c>upvalue</c>, <c>field</c>, or <c>method</c>.</param>
/// <param name="Name">The name of the variable, field, or method.</param>
internal readonly record struct ValueName(string Kind, LuaString Name);
