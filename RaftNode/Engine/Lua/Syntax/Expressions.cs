using RaftNode.Lua.Values;

namespace RaftNode.Lua.Syntax;

/// <summary>Represents an expression in a Lua syntax tree.</summary>
/// <param name="line">The source line to report in error messages.</param>
internal abstract class Expression(int line)
{
    public int Line => line;

    /// <summary>
    /// Gets a value indicating whether the expression can produce any number of values, as a function call or <c>...</c> can.
    /// </summary>
    public virtual bool IsMultiValue => false;
}

internal sealed class ConstantExpression(LuaValue value, int line) : Expression(line)
{
    public LuaValue Value => value;
}

/// <summary>Represents the vararg expression, <c>...</c>.</summary>
internal sealed class VarargExpression(int line) : Expression(line)
{
    public override bool IsMultiValue => true;
}

internal sealed class LocalExpression(LocalVariable variable, int line) : Expression(line)
{
    public LocalVariable Variable => variable;
}

/// <summary>Represents a reference to an upvalue, which is a local variable of an enclosing function.</summary>
internal sealed class UpvalueExpression(int index, LuaString name, int line) : Expression(line)
{
    public int Index => index;

    public LuaString Name => name;
}

internal sealed class GlobalExpression(LuaString name, int line) : Expression(line)
{
    public LuaString Name => name;
}

/// <summary>Represents an indexing expression, <c>container[key]</c>.</summary>
internal sealed class IndexExpression(Expression container, Expression key, int line) : Expression(line)
{
    public Expression Container => container;

    public Expression Key => key;
}

/// <summary>Represents a function call, or a method call if a method name is present.</summary>
internal sealed class CallExpression(Expression function, ConstantExpression? method, IReadOnlyList<Expression> arguments, int line)
    : Expression(line)
{
    public Expression Function => function;

    public ConstantExpression? Method => method;

    public IReadOnlyList<Expression> Arguments => arguments;

    public override bool IsMultiValue => true;
}

/// <summary>Represents an expression in parentheses, which always produces exactly one value.</summary>
internal sealed class ParenthesizedExpression(Expression inner, int line) : Expression(line)
{
    public Expression Inner => inner;
}

internal sealed class FunctionExpression(FunctionSyntax function, int line) : Expression(line)
{
    public FunctionSyntax Function => function;
}

/// <summary>Represents a table constructor, such as <c>{ 1, name = 2, [key] = 3 }</c>.</summary>
internal sealed class TableExpression(IReadOnlyList<TableItem> items, int line) : Expression(line)
{
    public IReadOnlyList<TableItem> Items => items;
}

/// <summary>Represents an item in a table constructor.</summary>
/// <param name="Key">The item's key, or <see langword="null"/> to use the next array index.</param>
/// <param name="Value">The item's value.</param>
internal sealed record TableItem(Expression? Key, Expression Value);

internal sealed class UnaryExpression(UnaryOperator operation, Expression operand, int line) : Expression(line)
{
    public UnaryOperator Operator => operation;

    public Expression Operand => operand;
}

internal sealed class BinaryExpression(BinaryOperator operation, Expression left, Expression right, int line) : Expression(line)
{
    public BinaryOperator Operator => operation;

    public Expression Left => left;

    public Expression Right => right;
}

internal enum UnaryOperator
{
    Minus,
    Not,
    Length,
}

internal enum BinaryOperator
{
    Add,
    Subtract,
    Multiply,
    Divide,
    Modulo,
    Power,
    Concat,
    Equal,
    NotEqual,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
    And,
    Or,
}
