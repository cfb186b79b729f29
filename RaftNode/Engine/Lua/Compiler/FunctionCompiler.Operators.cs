using RaftNode.Lua.Syntax;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Compiler;

/// <summary>Compiles binary operators and conditions.</summary>
internal sealed partial class FunctionCompiler
{
    private void CompileBinary(BinaryExpression binary, int target)
    {
        switch (binary.Operator)
        {
            case BinaryOperator.And or BinaryOperator.Or:
                Compile(binary.Left, target);
                var skip = _builder.Jump(
                    binary.Line, binary.Operator == BinaryOperator.And ? Operation.JumpIfFalse : Operation.JumpIfTrue, target);
                Compile(binary.Right, target);
                _builder.PatchJump(skip);
                break;
            case BinaryOperator.Concat:
                CompileConcat(binary, target);
                break;
            case <= BinaryOperator.Power:
                var (left, right) = Operands(binary.Left, binary.Right);
                _builder.Emit((Operation)((int)Operation.Add + (int)binary.Operator), target, left, right, binary.Line);
                _builder.Name(0, binary.Left);
                _builder.Name(1, binary.Right);
                break;
            default:
                var whenTrue = new List<int>();
                JumpWhen(binary, isTrue: true, whenTrue);
                _builder.Emit(Operation.Load, target, 0, _builder.Constant(LuaValue.False), binary.Line);
                var end = _builder.Jump(binary.Line);
                _builder.PatchJump(whenTrue);
                _builder.Emit(Operation.Load, target, 0, _builder.Constant(LuaValue.True), binary.Line);
                _builder.PatchJump(end);
                break;
        }
    }

    /// <summary>Compiles a chain of concatenations into a single instruction whose operands are in consecutive registers.</summary>
    private void CompileConcat(BinaryExpression binary, int target)
    {
        var operands = new List<Expression> { binary.Left };
        var rest = binary.Right;
        while (rest is BinaryExpression { Operator: BinaryOperator.Concat } next)
        {
            operands.Add(next.Left);
            rest = next.Right;
        }

        operands.Add(rest);
        var first = _builder.FreeRegister;
        operands.ForEach(operand => Push(operand));
        _builder.Emit(Operation.Concat, target, first, first + operands.Count - 1, binary.Line);
        for (var i = 0; i < operands.Count; i++)
        {
            _builder.Name(i, operands[i]);
        }
    }

    /// <summary>Emits code that jumps if a condition has the given truth value and falls through otherwise.</summary>
    private void JumpWhen(Expression condition, bool isTrue, List<int> jumps)
    {
        _nesting.Enter();
        var free = _builder.FreeRegister;
        switch (condition)
        {
            case ConstantExpression constant:
                if (constant.Value.IsFalse != isTrue)
                {
                    jumps.Add(_builder.Jump(constant.Line));
                }

                break;
            case ParenthesizedExpression { Inner.IsMultiValue: false } bracketed:
                JumpWhen(bracketed.Inner, isTrue, jumps);
                break;
            case UnaryExpression { Operator: UnaryOperator.Not } not:
                JumpWhen(not.Operand, !isTrue, jumps);
                break;
            case BinaryExpression { Operator: BinaryOperator.And or BinaryOperator.Or } both:
                // 'and' short-circuits when the left operand is false, and 'or' short-circuits when it is true.
                var decides = both.Operator == BinaryOperator.Or;
                var decided = decides == isTrue ? jumps : [];
                JumpWhen(both.Left, decides, decided);
                JumpWhen(both.Right, isTrue, jumps);
                if (decided != jumps)
                {
                    _builder.PatchJump(decided);
                }

                break;
            case BinaryExpression { Operator: >= BinaryOperator.Equal and <= BinaryOperator.GreaterOrEqual } comparison:
                jumps.Add(Compare(comparison, isTrue));
                break;
            default:
                jumps.Add(_builder.Jump(condition.Line, isTrue ? Operation.JumpIfTrue : Operation.JumpIfFalse, Register(condition)));
                break;
        }

        _builder.FreeRegister = free;
        _nesting.Leave();
    }

    private int Compare(BinaryExpression comparison, bool isTrue)
    {
        var (left, right) = Operands(comparison.Left, comparison.Right);
        var (operation, isSwapped) = comparison.Operator switch
        {
            BinaryOperator.Equal or BinaryOperator.NotEqual => (Operation.Equal, false),
            BinaryOperator.Less => (Operation.Less, false),
            BinaryOperator.LessOrEqual => (Operation.LessOrEqual, false),
            BinaryOperator.Greater => (Operation.Less, true),
            _ => (Operation.LessOrEqual, true),
        };
        var expected = isTrue != (comparison.Operator == BinaryOperator.NotEqual) ? 1 : 0;
        _builder.Emit(operation, expected, isSwapped ? right : left, isSwapped ? left : right, comparison.Line);
        return _builder.Jump(comparison.Line);
    }
}
