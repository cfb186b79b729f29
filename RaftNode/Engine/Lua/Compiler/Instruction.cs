namespace RaftNode.Lua.Compiler;

/// <summary>
/// Specifies the opcode of an instruction. In the descriptions, <c>R</c> is a register, <c>K</c> is a constant, and <c>RK</c> is either one
/// (see <see cref="Instruction.FirstConstant"/>).
/// </summary>
internal enum Operation : byte
{
    /// <summary>Copies a register: <c>R[A] = R[B]</c>.</summary>
    Move,

    /// <summary>Loads a constant: <c>R[A] = K[C]</c>.</summary>
    Load,

    /// <summary>Sets a range of registers to nil: <c>R[A..B] = nil</c>.</summary>
    LoadNil,

    /// <summary>Moves a local variable into a heap-allocated box so that closures can capture it: <c>R[A] = Box(R[A])</c>.</summary>
    MakeBox,

    /// <summary>Reads a captured local variable from its box: <c>R[A] = R[B].Value</c>.</summary>
    GetBox,

    /// <summary>Writes a captured local variable to its box: <c>R[A].Value = RK[C]</c>.</summary>
    SetBox,

    /// <summary>Reads an upvalue: <c>R[A] = Upvalues[B]</c>.</summary>
    GetUpvalue,

    /// <summary>Writes an upvalue: <c>Upvalues[B] = RK[C]</c>.</summary>
    SetUpvalue,

    /// <summary>Reads a global variable: <c>R[A] = Globals[K[C]]</c>.</summary>
    GetGlobal,

    /// <summary>Writes a global variable: <c>Globals[K[B]] = RK[C]</c>.</summary>
    SetGlobal,

    /// <summary>Reads a table element: <c>R[A] = R[B][RK[C]]</c>.</summary>
    GetIndex,

    /// <summary>Writes a table element: <c>R[A][RK[B]] = RK[C]</c>.</summary>
    SetIndex,

    /// <summary>Prepares a method call: <c>R[A + 1] = R[B], R[A] = R[B][RK[C]]</c>.</summary>
    GetMethod,

    /// <summary>Creates a table in <c>R[A]</c> with capacity for B array elements and C hash fields.</summary>
    NewTable,

    /// <summary>
    /// Stores list items in a table: <c>R[A][C..] = R[A + 1..]</c>. There are B - 1 items, or all values up to the top of the stack if B is
    /// 0.
    /// </summary>
    Append,

    /// <summary>Adds two values: <c>R[A] = RK[B] + RK[C]</c>. The other arithmetic operations use the same operands.</summary>
    Add,
    Subtract,
    Multiply,
    Divide,
    Modulo,
    Power,

    /// <summary>Negates a value: <c>R[A] = -R[B]</c>. The other unary operations use the same operands.</summary>
    Minus,
    Not,
    Length,

    /// <summary>Concatenates the values in registers B through C and stores the result in <c>R[A]</c>.</summary>
    Concat,

    /// <summary>Jumps by C instructions.</summary>
    Jump,

    /// <summary>Jumps by C instructions if <c>R[A]</c> is neither nil nor false.</summary>
    JumpIfTrue,
    JumpIfFalse,

    /// <summary>
    /// Takes the jump in the next instruction if <c>(RK[B] == RK[C]) == A</c>, and skips it otherwise. The other comparisons work the same
    /// way.
    /// </summary>
    Equal,
    Less,
    LessOrEqual,

    /// <summary>
    /// Calls a function: <c>R[A..] = R[A](R[A + 1..])</c>. The call passes B - 1 arguments, or all values up to the top of the stack if B
    /// is 0. It keeps C - 1 results, or all results if C is 0.
    /// </summary>
    Call,

    /// <summary>
    /// Performs a tail call that keeps all results. A Lua function reuses the current frame and doesn't return to this function.
    /// </summary>
    TailCall,

    /// <summary>Returns B - 1 values starting at <c>R[A]</c>, or all values up to the top of the stack if B is 0.</summary>
    Return,

    /// <summary>
    /// Initializes a numeric <c>for</c> loop whose start, limit, and step are in <c>R[A]</c> through <c>R[A + 2]</c>, and jumps by C
    /// instructions to the end of the loop.
    /// </summary>
    PrepareFor,

    /// <summary>
    /// Advances a numeric <c>for</c> loop. If the loop continues, copies the counter to <c>R[A + 3]</c> and jumps by C instructions to the
    /// loop body.
    /// </summary>
    NextFor,

    /// <summary>
    /// Advances a generic <c>for</c> loop: <c>R[A + 3..] = R[A](R[A + 1], R[A + 2])</c> with B results. Takes the jump in the next
    /// instruction unless the first result is nil.
    /// </summary>
    NextIn,

    /// <summary>Creates a closure from nested function prototype C and stores it in <c>R[A]</c>.</summary>
    Closure,

    /// <summary>Copies B - 1 variable arguments to the registers starting at <c>R[A]</c>, or all of them if B is 0.</summary>
    Vararg,
}

/// <summary>Represents an instruction of the register-based Lua virtual machine.</summary>
internal readonly struct Instruction(Operation operation, int a, int b, int c)
{
    /// <summary>The lowest operand value that refers to a constant. Lower values refer to registers.</summary>
    public const int FirstConstant = 256;

    public readonly Operation Operation = operation;
    public readonly byte A = (byte)a;
    public readonly ushort B = (ushort)b;
    public readonly int C = c;
}
