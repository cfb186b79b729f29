namespace RaftNode.Lua.Syntax;

/// <summary>Represents a statement in a Lua syntax tree.</summary>
/// <param name="line">The source line to report in error messages.</param>
internal abstract class Statement(int line)
{
    public int Line => line;
}

/// <summary>Represents a sequence of statements that has its own scope.</summary>
internal sealed class Block(IReadOnlyList<Statement> statements)
{
    public IReadOnlyList<Statement> Statements => statements;
}

internal sealed class LocalStatement(IReadOnlyList<LocalVariable> variables, IReadOnlyList<Expression> values, int line) : Statement(line)
{
    public IReadOnlyList<LocalVariable> Variables => variables;

    public IReadOnlyList<Expression> Values => values;
}

internal sealed class LocalFunctionStatement(LocalVariable variable, FunctionExpression function, int line) : Statement(line)
{
    public LocalVariable Variable => variable;

    public FunctionExpression Function => function;
}

internal sealed class AssignmentStatement(IReadOnlyList<Expression> targets, IReadOnlyList<Expression> values, int line) : Statement(line)
{
    public IReadOnlyList<Expression> Targets => targets;

    public IReadOnlyList<Expression> Values => values;
}

internal sealed class CallStatement(CallExpression call, int line) : Statement(line)
{
    public CallExpression Call => call;
}

internal sealed class DoStatement(Block body, int line) : Statement(line)
{
    public Block Body => body;
}

internal sealed class WhileStatement(Expression condition, Block body, int line) : Statement(line)
{
    public Expression Condition => condition;

    public Block Body => body;
}

/// <summary>Represents a <c>repeat</c> loop. The local variables of the body are in scope in the condition.</summary>
internal sealed class RepeatStatement(Block body, Expression condition, int line) : Statement(line)
{
    public Block Body => body;

    public Expression Condition => condition;
}

internal sealed class IfStatement(IReadOnlyList<(Expression Condition, Block Body)> branches, Block? otherwise, int line) : Statement(line)
{
    public IReadOnlyList<(Expression Condition, Block Body)> Branches => branches;

    public Block? Otherwise => otherwise;
}

/// <summary>Represents a numeric <c>for</c> loop: <c>for variable = start, limit, step do body end</c>.</summary>
internal sealed class NumericForStatement(
    LocalVariable variable, Expression start, Expression limit, Expression? step, Block body, int line) : Statement(line)
{
    public LocalVariable Variable => variable;

    public Expression Start => start;

    public Expression Limit => limit;

    public Expression? Step => step;

    public Block Body => body;
}

/// <summary>Represents a generic <c>for</c> loop: <c>for variables in values do body end</c>.</summary>
internal sealed class GenericForStatement(IReadOnlyList<LocalVariable> variables, IReadOnlyList<Expression> values, Block body, int line)
    : Statement(line)
{
    public IReadOnlyList<LocalVariable> Variables => variables;

    public IReadOnlyList<Expression> Values => values;

    public Block Body => body;
}

internal sealed class ReturnStatement(IReadOnlyList<Expression> values, int line) : Statement(line)
{
    public IReadOnlyList<Expression> Values => values;
}

internal sealed class BreakStatement(int line) : Statement(line);
