using RaftNode.Lua.Syntax;

namespace RaftNode.Lua.Compiler;

/// <summary>Compiles assignment statements.</summary>
internal sealed partial class FunctionCompiler
{
    private void CompileAssignment(AssignmentStatement assignment)
    {
        if (assignment is { Targets: [var target], Values: [var value] })
        {
            Assign(target, value, assignment.Line);
            return;
        }

        var locations = assignment.Targets.Select(one => EvaluateTarget(one, assignment.Targets)).ToArray();
        var values = PushExactly(assignment.Values, assignment.Targets.Count, assignment.Line);
        for (var i = locations.Length - 1; i >= 0; i--)
        {
            Store(assignment.Targets[i], locations[i], values + i, assignment.Line);
        }
    }

    private void Assign(Expression target, Expression value, int line)
    {
        if (target is LocalExpression { Variable: { IsCaptured: false } variable })
        {
            if (NeedsTemporary(value))
            {
                // Evaluate into a temporary register, because later instructions of the expression may need the variable's old value.
                _builder.Emit(Operation.Move, variable.Register, Push(value), 0, line);
            }
            else
            {
                Compile(value, variable.Register);
            }
        }
        else if (target is IndexExpression index && IsReadLate(index.Container))
        {
            var (key, operand) = (Operand(index.Key), Operand(value));
            Store(target, (Register(index.Container), key), operand, line);
        }
        else
        {
            var location = EvaluateTarget(target, [target]);
            Store(target, location, Operand(value), line);
        }
    }

    private static bool NeedsTemporary(Expression value) => value switch
    {
        ParenthesizedExpression bracketed => NeedsTemporary(bracketed.Inner),
        BinaryExpression binary => binary.Operator is BinaryOperator.And or BinaryOperator.Or,
        _ => value is CallExpression or TableExpression,
    };

    /// <summary>Evaluates the table and the key of an assignment target before the assigned value is evaluated.</summary>
    /// <param name="target">The assignment target.</param>
    /// <param name="all">All targets of the statement. A local variable that is also assigned by the statement is copied first.</param>
    private (int Container, int Key) EvaluateTarget(Expression target, IReadOnlyList<Expression> all)
    {
        return target is IndexExpression index
            ? (Evaluate(index.Container, isOperand: false), Evaluate(index.Key, isOperand: true))
            : default;

        int Evaluate(Expression expression, bool isOperand)
        {
            var isChanged = expression is LocalExpression local
                && all.Any(one => one is LocalExpression other && other.Variable == local.Variable);
            return isChanged ? Push(expression) : isOperand ? Operand(expression) : Register(expression);
        }
    }

    private void Store(Expression target, (int Container, int Key) location, int value, int line)
    {
        switch (target)
        {
            case LocalExpression { Variable: { IsCaptured: true } variable }:
                _builder.Emit(Operation.SetBox, variable.Register, 0, value, line);
                break;
            case LocalExpression local:
                _builder.Emit(Operation.Move, local.Variable.Register, value, 0, line);
                break;
            case UpvalueExpression outer:
                _builder.Emit(Operation.SetUpvalue, 0, outer.Index, value, line);
                break;
            case GlobalExpression global:
                _builder.Emit(Operation.SetGlobal, 0, _builder.Constant(global.Name), value, line);
                break;
            case IndexExpression index:
                _builder.Emit(Operation.SetIndex, location.Container, location.Key, value, line);
                _builder.Name(0, index.Container);
                break;
            default:
                throw new InvalidOperationException($"{target.GetType().Name} is not a valid assignment target.");
        }
    }
}
