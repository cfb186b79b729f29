namespace RaftNode.Lua.Compiler;

/// <summary>
/// The operation of an instruction. <c>R</c> is a register, <c>K</c> a constant, and <c>RK</c> either of them
/// (<see cref="Instruction.FirstConstant"/>).
/// </summary>
internal enum Operation : byte
{
    /// <summary><c>R[A] = R[B]</c></summary>
    Move,

    /// <summary><c>R[A] = K[C]</c></summary>
    Load,

    /// <summary><c>R[A..B] = nil</c></summary>
    LoadNil,

    /// <summary><c>R[A] = box of R[A]</c></summary>
    MakeBox,

    /// <summary><c>R[A] = what is in the box R[B]</c></summary>
    GetBox,

    /// <summary><c>what is in the box R[A] = RK[C]</c></summary>
    SetBox,

    /// <summary><c>R[A] = outer variable B</c></summary>
    GetOuter,

    /// <summary><c>outer variable B = RK[C]</c></summary>
    SetOuter,

    /// <summary><c>R[A] = global variable K[C]</c></summary>
    GetGlobal,

    /// <summary><c>global variable K[B] = RK[C]</c></summary>
    SetGlobal,

    /// <summary><c>R[A] = R[B][RK[C]]</c></summary>
    GetIndex,

    /// <summary><c>R[A][RK[B]] = RK[C]</c></summary>
    SetIndex,

    /// <summary><c>R[A + 1] = R[B], R[A] = R[B][RK[C]]</c></summary>
    GetMethod,

    /// <summary><c>R[A] = {}</c> with room for B elements and C fields</summary>
    NewTable,

    /// <summary><c>R[A][C..] = R[A + 1..]</c>, of which there are B - 1, or all up to the top if B is 0</summary>
    Append,

    /// <summary><c>R[A] = RK[B] + RK[C]</c>, and so on</summary>
    Add,
    Subtract,
    Multiply,
    Divide,
    Modulo,
    Power,

    /// <summary><c>R[A] = -R[B]</c>, and so on</summary>
    Minus,
    Not,
    Length,

    /// <summary><c>R[A] = R[B] .. ... .. R[C]</c></summary>
    Concat,

    /// <summary>Goes C instructions on.</summary>
    Jump,

    /// <summary>Goes C instructions on if R[A] is true.</summary>
    JumpIfTrue,
    JumpIfFalse,

    /// <summary>Does the jump behind it if <c>(RK[B] == RK[C]) == A</c>, and so on; else goes on behind that.</summary>
    Equal,
    Less,
    LessOrEqual,

    /// <summary>
    /// <c>R[A..] = R[A](R[A + 1..])</c> with B - 1 arguments, or all up to the top if B is 0; C - 1 results, or as many as there are if C
    /// is 0
    /// </summary>
    Call,

    /// <summary>Calls with all results. A function of a script takes over the frame of this one, and never comes back here.</summary>
    TailCall,

    /// <summary><c>return R[A..]</c>: B - 1 values, or all up to the top if B is 0</summary>
    Return,

    /// <summary>Prepares a loop over numbers: R[A] start, R[A + 1] limit, R[A + 2] step. Goes C instructions on, to its end.</summary>
    PrepareFor,

    /// <summary>The next number, to R[A + 3] as well; goes C instructions on to the loop's body, unless it is over.</summary>
    NextFor,

    /// <summary><c>R[A + 3..] = R[A](R[A + 1], R[A + 2])</c>, B values; does the jump behind it unless the first is nil.</summary>
    NextIn,

    /// <summary><c>R[A] = function C</c></summary>
    Closure,

    /// <summary><c>R[A..] = ...</c>: B - 1 values, or as many as there are if B is 0</summary>
    Vararg,
}

/// <summary>An instruction for a function's registers.</summary>
internal readonly struct Instruction(Operation operation, int a, int b, int c)
{
    /// <summary>Operands from this one on are constants.</summary>
    public const int FirstConstant = 256;

    public readonly Operation Operation = operation;
    public readonly byte A = (byte)a;
    public readonly ushort B = (ushort)b;
    public readonly int C = c;
}
