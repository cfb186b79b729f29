using RaftNode.Lua.Syntax;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Compiler;

/// <summary>Compiles expressions.</summary>
internal sealed partial class FunctionCompiler
{
    /// <summary>The number of list items that a table constructor stores per batch. Each pending item occupies a register.</summary>
    private const int FieldsPerFlush = 50;

    /// <summary>Returns whether an operand must be read just before it is used, instead of in source order.</summary>
    /// <remarks>
    /// Lua reads a local variable when the instruction executes, because the instruction refers to its register. A captured variable is
    /// stored in a box, so its load must be delayed to observe changes made by the other operand.
    /// </remarks>
    private static bool IsReadLate(Expression expression) => StripParentheses(expression) is LocalExpression { Variable.IsCaptured: true };

    /// <summary>Strips redundant parentheses from an expression.</summary>
    private static Expression StripParentheses(Expression expression)
    {
        while (expression is ParenthesizedExpression { Inner: { IsMultiValue: false } inner })
        {
            expression = inner;
        }

        return expression;
    }

    /// <summary>
    /// Returns a register that holds the value of an expression. A local variable uses its own register, and other values are loaded into a
    /// new one.
    /// </summary>
    private int Register(Expression expression) =>
        StripParentheses(expression) is LocalExpression { Variable: { IsCaptured: false } variable } ? variable.Register : Push(expression);

    /// <summary>
    /// Returns an operand for an expression. A constant is referenced in the constant table, and any other value is placed in a register.
    /// </summary>
    private int Operand(Expression expression) =>
        StripParentheses(expression) is ConstantExpression constant
            ? Instruction.FirstConstant + _builder.Constant(constant.Value)
            : Register(expression);

    /// <summary>Compiles two operands in the order in which Lua evaluates them.</summary>
    private (int Left, int Right) Operands(Expression left, Expression right)
    {
        if (IsReadLate(left))
        {
            var second = Operand(right);
            return (Operand(left), second);
        }

        var first = Operand(left);
        return (first, Operand(right));
    }

    /// <summary>Compiles an expression into the next free register and returns that register.</summary>
    private int Push(Expression expression)
    {
        if (expression is CallExpression call)
        {
            _nesting.Enter();
            var result = CompileCall(call, wanted: 1);
            _nesting.Leave();
            _builder.FreeRegister = result;
            return _builder.Reserve();
        }

        Compile(expression, _builder.FreeRegister);
        return _builder.Reserve();
    }

    /// <summary>Compiles a list of expressions into the next free registers, keeping all results of the last expression.</summary>
    /// <returns>The number of values plus 1, or 0 if the number is known only at run time.</returns>
    private int PushOpen(IReadOnlyList<Expression> expressions)
    {
        for (var i = 0; i < expressions.Count; i++)
        {
            if (i == expressions.Count - 1 && expressions[i].IsMultiValue)
            {
                PushMany(expressions[i], wanted: -1);
                return 0;
            }

            Push(expressions[i]);
        }

        return expressions.Count + 1;
    }

    /// <summary>Compiles a list of expressions into exactly <paramref name="count"/> registers, padding with nil if necessary.</summary>
    /// <returns>The first register.</returns>
    private int PushExactly(IReadOnlyList<Expression> expressions, int count, int line)
    {
        var first = _builder.FreeRegister;
        for (var i = 0; i < expressions.Count; i++)
        {
            if (i == expressions.Count - 1 && expressions[i].IsMultiValue && count > i)
            {
                PushMany(expressions[i], count - i);
            }
            else
            {
                Push(expressions[i]);
            }
        }

        if (_builder.FreeRegister < first + count)
        {
            var missing = _builder.Reserve(first + count - _builder.FreeRegister);
            _builder.Emit(Operation.LoadNil, missing, first + count - 1, 0, line);
        }

        _builder.FreeRegister = first + count;
        return first;
    }

    /// <summary>
    /// Compiles a call or a vararg expression so that it produces <paramref name="wanted"/> values in the next free registers. Pass -1 to
    /// keep all values.
    /// </summary>
    private void PushMany(Expression expression, int wanted)
    {
        var first = _builder.FreeRegister;
        if (expression is CallExpression call)
        {
            CompileCall(call, wanted);
        }
        else
        {
            _builder.Emit(Operation.Vararg, first, wanted + 1, 0, expression.Line);
        }

        _builder.FreeRegister = first;
        _builder.Reserve(Math.Max(0, wanted));
    }

    /// <summary>Compiles a function call.</summary>
    /// <returns>The register that receives the first result.</returns>
    private int CompileCall(CallExpression call, int wanted)
    {
        var function = PushCall(call, out var count);
        _builder.Emit(Operation.Call, function, count, wanted + 1, call.Line);
        NameCallee(call);
        return function;
    }

    /// <summary>Compiles a function and its arguments into the next free registers.</summary>
    /// <param name="call">The call expression.</param>
    /// <param name="count">The number of arguments plus 1, or 0 if the number is known only at run time.</param>
    private int PushCall(CallExpression call, out int count)
    {
        int function;
        if (call.Method is { } method)
        {
            function = Push(call.Function);
            _builder.Reserve();
            _builder.Emit(Operation.GetMethod, function, function, Instruction.FirstConstant + _builder.Constant(method.Value), call.Line);
            _builder.Name(0, call.Function);
            count = PushOpen(call.Arguments);
            count += count == 0 ? 0 : 1;
            return function;
        }

        function = Push(call.Function);
        count = PushOpen(call.Arguments);
        return function;
    }

    private void NameCallee(CallExpression call)
    {
        if (call.Method is { } method)
        {
            _builder.NameMethod(method.Value.As<LuaString>()!);
        }
        else
        {
            _builder.Name(0, call.Function);
        }
    }

    /// <summary>Compiles an expression into the target register, which is usually the next free register.</summary>
    /// <remarks>
    /// Operands can use the target as a temporary, so a long sum needs no more registers than a short one. The target can also be a
    /// variable's register unless <see cref="NeedsTemporary"/> is true, because the operands are read before the target is written.
    /// </remarks>
    private void Compile(Expression expression, int target)
    {
        _nesting.Enter();
        var free = _builder.FreeRegister;
        switch (expression)
        {
            case ConstantExpression constant:
                _builder.Emit(Operation.Load, target, 0, _builder.Constant(constant.Value), constant.Line);
                break;
            case LocalExpression local:
                _builder.Emit(
                    local.Variable.IsCaptured ? Operation.GetBox : Operation.Move, target, local.Variable.Register, 0, local.Line);
                break;
            case UpvalueExpression outer:
                _builder.Emit(Operation.GetUpvalue, target, outer.Index, 0, outer.Line);
                break;
            case GlobalExpression global:
                _builder.Emit(Operation.GetGlobal, target, 0, _builder.Constant(global.Name), global.Line);
                break;
            case IndexExpression index:
                CompileIndex(index, target);
                break;
            case VarargExpression:
                _builder.Emit(Operation.Vararg, target, 2, 0, expression.Line);
                break;
            case CallExpression:
                Push(expression);
                break;
            case ParenthesizedExpression bracketed:
                Compile(bracketed.Inner, target);
                break;
            case FunctionExpression function:
                _functions.Add(new FunctionCompiler(_script, _nesting).Compile(function.Function));
                _builder.Emit(Operation.Closure, target, 0, _functions.Count - 1, function.Line);
                break;
            case TableExpression table:
                CompileTable(table, target);
                break;
            case UnaryExpression unary:
                CompileUnary(unary, target);
                break;
            case BinaryExpression binary:
                CompileBinary(binary, target);
                break;
            default:
                throw new InvalidOperationException($"{expression.GetType().Name} is not a supported expression type.");
        }

        _builder.FreeRegister = free;
        _nesting.Leave();
    }

    private void CompileIndex(IndexExpression index, int target)
    {
        int container, key;
        if (IsReadLate(index.Container))
        {
            key = Operand(index.Key);
            container = Register(index.Container);
        }
        else
        {
            container = Register(index.Container);
            key = Operand(index.Key);
        }

        _builder.Emit(Operation.GetIndex, target, container, key, index.Line);
        _builder.Name(0, index.Container);
    }

    private void CompileUnary(UnaryExpression unary, int target)
    {
        var operation = unary.Operator switch
        {
            UnaryOperator.Minus => Operation.Minus,
            UnaryOperator.Not => Operation.Not,
            _ => Operation.Length,
        };
        var operand = Register(unary.Operand);
        _builder.Emit(operation, target, operand, 0, unary.Line);
        _builder.Name(0, unary.Operand);
    }

    private void CompileTable(TableExpression table, int target)
    {
        var elements = table.Items.Count(static item => item.Key is null);
        var open = table.Items is [.., { Key: null, Value.IsMultiValue: true }] ? 1 : 0;
        _builder.Emit(
            Operation.NewTable,
            target,
            Math.Min(ushort.MaxValue, RoundedSize(elements - open)),
            RoundedSize(table.Items.Count - elements),
            table.Line);

        // Reserve the table's register so that the list items go into the registers after it.
        _builder.Reserve();
        var (appended, waiting) = (0, 0);
        for (var i = 0; i < table.Items.Count; i++)
        {
            var (key, value) = table.Items[i];
            var free = _builder.FreeRegister;
            if (key is not null)
            {
                var keyOperand = Operand(key);
                _builder.Emit(Operation.SetIndex, target, keyOperand, Operand(value), table.Line);
                _builder.FreeRegister = free;
                continue;
            }

            var isOpen = value.IsMultiValue && i == table.Items.Count - 1;
            if (isOpen)
            {
                PushMany(value, wanted: -1);
            }
            else
            {
                Push(value);
                waiting++;
            }

            if (isOpen || waiting == FieldsPerFlush)
            {
                Append(isOpen ? 0 : waiting + 1);
            }
        }

        if (waiting > 0)
        {
            Append(waiting + 1);
        }

        void Append(int count)
        {
            _builder.Emit(Operation.Append, target, count, appended + 1, table.Line);
            appended += waiting;
            waiting = 0;
            _builder.FreeRegister = target + 1;
        }
    }

    /// <summary>Rounds a table size up to four significant bits, matching the 8-bit size encoding in Lua 5.1 bytecode.</summary>
    private static int RoundedSize(int size)
    {
        var shift = 0;
        while (size >= 16)
        {
            size = (size + 1) >> 1;
            shift++;
        }

        return size << shift;
    }
}
