using RaftNode.Lua.Syntax;

namespace RaftNode.Lua.Compiler;

/// <summary>Compiles the syntax tree of a Lua function into bytecode.</summary>
internal sealed partial class FunctionCompiler
{
    private readonly CodeBuilder _builder = new();
    private readonly List<FunctionPrototype> _functions = [];
    private readonly Stack<List<int>> _breaks = new();
    private readonly string _script;
    private readonly NestingGuard _nesting;

    private FunctionCompiler(string script, NestingGuard nesting) => (_script, _nesting) = (script, nesting);

    /// <summary>Compiles a Lua script.</summary>
    /// <param name="script">The source code.</param>
    /// <param name="name">The chunk name, which is either <c>@name</c> or the source code itself.</param>
    /// <exception cref="LuaSyntaxException">The script is not valid Lua.</exception>
    public static FunctionPrototype Compile(ReadOnlyMemory<byte> script, string name)
    {
        var function = Parser.Parse(script, name);
        try
        {
            return new FunctionCompiler(name, new NestingGuard()).Compile(function);
        }
        catch (LuaSyntaxException exception)
        {
            throw new LuaSyntaxException($"{ChunkName.Format(name)}:1: {exception.Message}");
        }
        catch (InsufficientExecutionStackException)
        {
            throw new LuaSyntaxException($"{ChunkName.Format(name)}:1: chunk has too many syntax levels");
        }
    }

    private FunctionPrototype Compile(FunctionSyntax function)
    {
        foreach (var parameter in function.Parameters)
        {
            BindRegister(parameter, _builder.Reserve(), function.Line);
        }

        Compile(function.Body);
        _builder.Emit(Operation.Return, 0, 1, 0, function.Line);
        var hasArg = function.IsVararg && function.Line > 0;
        return new FunctionPrototype
        {
            Script = _script,
            Line = function.Line,
            Code = _builder.Code,
            Lines = _builder.Lines,
            Constants = _builder.Constants,
            Functions = [.. _functions],
            Captures = [.. function.Upvalues.Select(static variable =>
                variable.Local is { } local ? new Capture(IsLocal: true, local.Register) : new Capture(IsLocal: false, variable.Index))],
            Names = _builder.Names,
            ParameterCount = function.Parameters.Count - (hasArg ? 1 : 0),
            IsVararg = function.IsVararg,
            HasArg = hasArg && !function.UsesVararg,
            RegisterCount = _builder.RegisterCount,
        };
    }

    /// <summary>Binds a local variable to the register that already holds its value. A captured variable is moved into a box.</summary>
    private void BindRegister(LocalVariable variable, int register, int line)
    {
        variable.Register = register;
        if (variable.IsCaptured)
        {
            _builder.Emit(Operation.MakeBox, register, 0, 0, line);
        }
    }

    private void Compile(Block block)
    {
        var free = _builder.FreeRegister;
        CompileStatements(block);
        _builder.FreeRegister = free;
    }

    private void CompileStatements(Block block)
    {
        foreach (var statement in block.Statements)
        {
            Compile(statement);
        }
    }

    private void Compile(Statement statement)
    {
        var free = _builder.FreeRegister;
        switch (statement)
        {
            case LocalStatement local:
                CompileLocal(local);
                return;
            case LocalFunctionStatement local:
                CompileLocalFunction(local);
                return;
            case AssignmentStatement assignment:
                CompileAssignment(assignment);
                break;
            case CallStatement call:
                CompileCall(call.Call, wanted: 0);
                break;
            case DoStatement block:
                Compile(block.Body);
                break;
            case IfStatement branches:
                CompileIf(branches);
                break;
            case ReturnStatement result:
                CompileReturn(result);
                break;
            case BreakStatement:
                _breaks.Peek().Add(_builder.Jump(statement.Line));
                break;
            default:
                CompileLoop(statement);
                break;
        }

        _builder.FreeRegister = free;
    }

    private void CompileLocal(LocalStatement local)
    {
        var first = PushExactly(local.Values, local.Variables.Count, local.Line);
        for (var i = 0; i < local.Variables.Count; i++)
        {
            BindRegister(local.Variables[i], first + i, local.Line);
        }
    }

    private void CompileLocalFunction(LocalFunctionStatement local)
    {
        var register = _builder.Reserve();
        if (!local.Variable.IsCaptured)
        {
            local.Variable.Register = register;
            Compile(local.Function, register);
            return;
        }

        // Create the box before the closure, because the function may refer to itself.
        _builder.Emit(Operation.LoadNil, register, register, 0, local.Line);
        BindRegister(local.Variable, register, local.Line);
        var function = Push(local.Function);
        _builder.Emit(Operation.SetBox, register, 0, function, local.Line);
        _builder.FreeRegister = register + 1;
    }

    private void CompileIf(IfStatement statement)
    {
        var ends = new List<int>();
        for (var i = 0; i < statement.Branches.Count; i++)
        {
            var (condition, body) = statement.Branches[i];
            var skips = new List<int>();
            JumpWhen(condition, isTrue: false, skips);
            Compile(body);
            if (i < statement.Branches.Count - 1 || statement.Otherwise is not null)
            {
                ends.Add(_builder.Jump(statement.Line));
            }

            _builder.PatchJump(skips);
        }

        if (statement.Otherwise is { } otherwise)
        {
            Compile(otherwise);
        }

        _builder.PatchJump(ends);
    }

    private void CompileReturn(ReturnStatement statement)
    {
        if (statement.Values is [CallExpression call])
        {
            var function = PushCall(call, out var count);
            _builder.Emit(Operation.TailCall, function, count, 0, call.Line);
            NameCallee(call);

            // Emit a return as well, because a built-in function can't take over the current frame and returns here instead.
            _builder.Emit(Operation.Return, function, 0, 0, statement.Line);
        }
        else if (statement.Values is [LocalExpression { Variable: { IsCaptured: false } variable }])
        {
            _builder.Emit(Operation.Return, variable.Register, 2, 0, statement.Line);
        }
        else
        {
            var first = _builder.FreeRegister;
            var count = PushOpen(statement.Values);
            _builder.Emit(Operation.Return, first, count, 0, statement.Line);
        }
    }

    private void CompileLoop(Statement statement)
    {
        _breaks.Push([]);
        var start = _builder.Next;
        switch (statement)
        {
            case WhileStatement loop:
                JumpWhen(loop.Condition, isTrue: false, _breaks.Peek());
                Compile(loop.Body);
                _builder.JumpTo(start, loop.Line);
                break;
            case RepeatStatement loop:
                var again = new List<int>();
                CompileStatements(loop.Body);
                JumpWhen(loop.Condition, isTrue: false, again);
                again.ForEach(jump => _builder.PatchJump(jump, start));
                break;
            case NumericForStatement loop:
                CompileFor(loop);
                break;
            case GenericForStatement loop:
                CompileFor(loop);
                break;
            default:
                throw new InvalidOperationException($"{statement.GetType().Name} is not a supported statement type.");
        }

        _builder.PatchJump(_breaks.Pop());
    }

    private void CompileFor(NumericForStatement loop)
    {
        var first = Push(loop.Start);
        Push(loop.Limit);
        Push(loop.Step ?? new ConstantExpression(1, loop.Line));
        var prepare = _builder.Jump(loop.Line, Operation.PrepareFor, first);
        var body = _builder.Next;
        BindRegister(loop.Variable, _builder.Reserve(), loop.Line);
        Compile(loop.Body);
        _builder.PatchJump(prepare);
        _builder.PatchJump(_builder.Jump(loop.Line, Operation.NextFor, first), body);
    }

    private void CompileFor(GenericForStatement loop)
    {
        // A generic for loop has three hidden values: the iterator function, its state, and the control variable.
        const int State = 3;
        var first = PushExactly(loop.Values, State, loop.Line);
        var enter = _builder.Jump(loop.Line);
        var body = _builder.Next;
        var variables = _builder.Reserve(Math.Max(State, loop.Variables.Count));
        _builder.FreeRegister = variables + loop.Variables.Count;
        for (var i = 0; i < loop.Variables.Count; i++)
        {
            BindRegister(loop.Variables[i], variables + i, loop.Line);
        }

        Compile(loop.Body);
        _builder.PatchJump(enter);
        _builder.Emit(Operation.NextIn, first, loop.Variables.Count, 0, loop.Line);
        _builder.JumpTo(body, loop.Line);
    }
}
