using RaftNode.Lua.Syntax;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Compiler;

/// <summary>Builds the bytecode and the constant table of a Lua function.</summary>
internal sealed class CodeBuilder
{
    /// <summary>
    /// The maximum number of registers in a function. A register number must fit in a byte, and some values are reserved.
    /// </summary>
    private const int MaxRegisters = 250;

    private static readonly LuaString Unknown = LuaString.Of("?"u8);

    private readonly List<Instruction> _code = [];
    private readonly List<int> _lines = [];
    private readonly List<LuaValue> _constants = [];
    private readonly Dictionary<LuaString, int> _texts = [];
    private readonly Dictionary<long, int> _numbers = [];
    private readonly Dictionary<LuaType, int> _others = [];
    private readonly Dictionary<(int, int), ValueName> _names = [];

    /// <summary>Gets or sets the number of the next free register.</summary>
    public int FreeRegister { get; set; }

    public int RegisterCount { get; private set; }

    /// <summary>Gets the index of the next instruction to be emitted.</summary>
    public int Next => _code.Count;

    public Instruction[] Code => [.. _code];

    public int[] Lines => [.. _lines];

    public LuaValue[] Constants => [.. _constants];

    public IReadOnlyDictionary<(int, int), ValueName> Names => _names;

    /// <summary>Reserves the next free registers.</summary>
    /// <returns>The number of the first reserved register.</returns>
    public int Reserve(int count = 1)
    {
        var first = FreeRegister;
        FreeRegister += count;
        RegisterCount = Math.Max(RegisterCount, FreeRegister);
        return FreeRegister <= MaxRegisters ? first : throw new LuaSyntaxException("function or expression too complex");
    }

    /// <summary>Emits an instruction.</summary>
    /// <returns>The index of the instruction.</returns>
    public int Emit(Operation operation, int a, int b, int c, int line)
    {
        _code.Add(new Instruction(operation, a, b, c));
        _lines.Add(line);
        return _code.Count - 1;
    }

    /// <summary>Emits a jump whose target is patched later by <see cref="PatchJump(int, int?)"/>.</summary>
    public int Jump(int line, Operation operation = Operation.Jump, int a = 0) => Emit(operation, a, 0, 0, line);

    /// <summary>Emits a jump to an instruction that has already been emitted.</summary>
    public void JumpTo(int target, int line) => PatchJump(Jump(line), target);

    /// <summary>Patches a jump to point to the given target, which defaults to the next instruction.</summary>
    public void PatchJump(int jump, int? target = null)
    {
        var instruction = _code[jump];
        _code[jump] = new Instruction(instruction.Operation, instruction.A, instruction.B, (target ?? Next) - jump - 1);
    }

    public void PatchJump(List<int> jumps)
    {
        foreach (var jump in jumps)
        {
            PatchJump(jump);
        }
    }

    /// <summary>Returns the index of a value in the constant table, adding the value if necessary.</summary>
    public int Constant(in LuaValue value)
    {
        if (value.Is<LuaString>(out var text))
        {
            return _texts.TryGetValue(text, out var known) ? known : _texts[text] = Add(value);
        }

        if (value.IsNumber)
        {
            var bits = BitConverter.DoubleToInt64Bits(value.Number);
            return _numbers.TryGetValue(bits, out var known) ? known : _numbers[bits] = Add(value);
        }

        // Look up nil, true, and false by type. False uses UserData as its key because no constant has that type.
        var kind = value.IsNil ? LuaType.Nil : value.IsFalse ? LuaType.UserData : LuaType.Boolean;
        return _others.TryGetValue(kind, out var index) ? index : _others[kind] = Add(value);
    }

    /// <summary>Records the source name of an operand of the last instruction, for use in error messages.</summary>
    public void Name(int operand, Expression expression)
    {
        if (GetValueName(expression) is { } name)
        {
            _names[(_code.Count - 1, operand)] = name;
        }
    }

    /// <summary>Records the name of the method that the last instruction calls, for use in error messages.</summary>
    public void NameMethod(LuaString name) => _names[(_code.Count - 1, 0)] = new ValueName("method", name);

    private static ValueName? GetValueName(Expression expression) => expression switch
    {
        LocalExpression local => new ValueName("local", local.Variable.Name),
        UpvalueExpression outer => new ValueName("upvalue", outer.Name),
        GlobalExpression global => new ValueName("global", global.Name),
        IndexExpression { Key: ConstantExpression key } when key.Value.Is<LuaString>(out var text) => new ValueName("field", text),
        IndexExpression => new ValueName("field", Unknown),
        ParenthesizedExpression bracketed => GetValueName(bracketed.Inner),
        _ => null,
    };

    private int Add(in LuaValue value)
    {
        _constants.Add(value);
        return _constants.Count <= ushort.MaxValue - Instruction.FirstConstant
            ? _constants.Count - 1
            : throw new LuaSyntaxException("constant table overflow");
    }
}
