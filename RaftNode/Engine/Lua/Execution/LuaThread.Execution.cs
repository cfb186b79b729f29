using RaftNode.Lua.Compiler;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Execution;

/// <summary>Implements the bytecode interpreter loop.</summary>
internal sealed partial class LuaThread
{
    /// <summary>Runs the topmost function and its callees until the call depth drops to <paramref name="floor"/>.</summary>
    /// <remarks>
    /// Common cases are handled inline. The slow paths can call other functions, so the frame and the registers are reloaded after them.
    /// </remarks>
    private void Execute(int floor)
    {
    Enter:
        ref var frame = ref _frames[_depth - 1];
        var closure = frame.Closure!;
        var prototype = closure.Prototype;
        var code = prototype.Code;
        var constants = prototype.Constants;
        var registers = _stack.AsSpan(frame.Base, prototype.RegisterCount);
        var next = frame.Next;
        while (true)
        {
            var instruction = code[next++];
            switch (instruction.Operation)
            {
                case Operation.Move:
                    registers[instruction.A] = registers[instruction.B];
                    continue;
                case Operation.Load:
                    registers[instruction.A] = constants[instruction.C];
                    continue;
                case Operation.LoadNil:
                    registers[instruction.A..(instruction.B + 1)].Clear();
                    continue;
                case Operation.MakeBox:
                    registers[instruction.A] = LuaValue.Of(new Box { Value = registers[instruction.A] });
                    continue;
                case Operation.GetBox:
                    registers[instruction.A] = registers[instruction.B].As<Box>()!.Value;
                    continue;
                case Operation.SetBox:
                    registers[instruction.A].As<Box>()!.Value = Operand(registers, constants, instruction.C);
                    continue;
                case Operation.GetUpvalue:
                    registers[instruction.A] = closure.Boxes[instruction.B].Value;
                    continue;
                case Operation.SetUpvalue:
                    closure.Boxes[instruction.B].Value = Operand(registers, constants, instruction.C);
                    continue;
                case Operation.GetGlobal:
                    var global = closure.Globals[constants[instruction.C].As<LuaString>()!];
                    if (global.IsNil && closure.Globals.Metatable is not null)
                    {
                        break;
                    }

                    registers[instruction.A] = global;
                    continue;
                case Operation.GetIndex:
                    if (registers[instruction.B].Is<LuaTable>(out var read))
                    {
                        var value = read.Get(Operand(registers, constants, instruction.C));
                        if (!value.IsNil || read.Metatable is null)
                        {
                            registers[instruction.A] = value;
                            continue;
                        }
                    }

                    break;
                case Operation.SetIndex:
                    ref readonly var key = ref Operand(registers, constants, instruction.B);
                    if (registers[instruction.A].Is<LuaTable>(out var written)
                        && written is { Metatable: null, IsReadOnly: false } && IsKey(key))
                    {
                        written.Slot(key) = Operand(registers, constants, instruction.C);
                        continue;
                    }

                    break;
                case Operation.NewTable:
                    registers[instruction.A] = new LuaTable(instruction.B, instruction.C);
                    continue;
                case Operation.Add:
                    if (AreNumbers(registers, constants, instruction, out var augend, out var addend))
                    {
                        registers[instruction.A].Set(augend + addend);
                        continue;
                    }

                    break;
                case Operation.Subtract:
                    if (AreNumbers(registers, constants, instruction, out var minuend, out var subtrahend))
                    {
                        registers[instruction.A].Set(minuend - subtrahend);
                        continue;
                    }

                    break;
                case Operation.Multiply:
                    if (AreNumbers(registers, constants, instruction, out var factor, out var otherFactor))
                    {
                        registers[instruction.A].Set(factor * otherFactor);
                        continue;
                    }

                    break;
                case Operation.Not:
                    registers[instruction.A] = registers[instruction.B].IsFalse;
                    continue;
                case Operation.Jump:
                    next += instruction.C;
                    if (instruction.C < 0)
                    {
                        frame.Next = next;
                        state.Step();
                    }

                    continue;
                case Operation.JumpIfTrue:
                    next += registers[instruction.A].IsFalse ? 0 : instruction.C;
                    continue;
                case Operation.JumpIfFalse:
                    next += registers[instruction.A].IsFalse ? instruction.C : 0;
                    continue;
                case Operation.Equal or Operation.Less or Operation.LessOrEqual:
                    bool isTrue;
                    if (AreNumbers(registers, constants, instruction, out var left, out var right))
                    {
                        isTrue = instruction.Operation == Operation.Equal ? left == right
                            : instruction.Operation == Operation.Less ? left < right : left <= right;
                        next += isTrue == (instruction.A != 0) ? code[next].C + 1 : 1;
                        continue;
                    }

                    // The comparison may call a metamethod, so store the jump target in the frame and reload the interpreter state.
                    frame.Next = next;
                    isTrue = Compare(
                        instruction.Operation, Operand(registers, constants, instruction.B), Operand(registers, constants, instruction.C));
                    _frames[_depth - 1].Next = next + (isTrue == (instruction.A != 0) ? code[next].C + 1 : 1);
                    goto Enter;
                case Operation.Call or Operation.TailCall:
                    frame.Next = next;
                    if (!TryCall(instruction) && _yielded is not null)
                    {
                        return;
                    }

                    goto Enter;
                case Operation.Return:
                    var first = frame.Base + instruction.A;
                    _depth--;
                    Finish(first, instruction.B > 0 ? instruction.B - 1 : _top - first, frame.Function, frame.Wanted);
                    if (_depth == floor)
                    {
                        return;
                    }

                    goto Enter;
                case Operation.PrepareFor:
                    frame.Next = next;
                    PrepareFor(registers.Slice(instruction.A, 3));
                    next += instruction.C;
                    continue;
                case Operation.NextFor:
                    var step = registers[instruction.A + 2].Number;
                    var index = registers[instruction.A].Number + step;
                    var limit = registers[instruction.A + 1].Number;
                    if (step > 0 ? index <= limit : limit <= index)
                    {
                        next += instruction.C;
                        registers[instruction.A].Set(index);
                        registers[instruction.A + 3].Set(index);
                        frame.Next = next;
                        state.Step();
                    }

                    continue;
                case Operation.Closure:
                    registers[instruction.A] = CreateClosure(prototype.Functions[instruction.C], closure, registers);
                    continue;
                case Operation.NextIn:
                    frame.Next = next;
                    state.Step();
                    NextIn(instruction);
                    registers = _stack.AsSpan(_frames[_depth - 1].Base, prototype.RegisterCount);
                    var isDone = registers[instruction.A + 3].IsNil;
                    if (!isDone)
                    {
                        registers[instruction.A + 2] = registers[instruction.A + 3];
                    }

                    _frames[_depth - 1].Next = next + (isDone ? 1 : code[next].C + 1);
                    goto Enter;
            }

            frame.Next = next;
            ExecuteSlowPath(instruction);
            goto Enter;
        }
    }

    private static ref readonly LuaValue Operand(ReadOnlySpan<LuaValue> registers, LuaValue[] constants, int index) =>
        ref index < Instruction.FirstConstant ? ref registers[index] : ref constants[index - Instruction.FirstConstant];

    private static bool AreNumbers(
        ReadOnlySpan<LuaValue> registers, LuaValue[] constants, in Instruction instruction, out double left, out double right)
    {
        ref readonly var first = ref Operand(registers, constants, instruction.B);
        ref readonly var second = ref Operand(registers, constants, instruction.C);
        (left, right) = (first.Number, second.Number);
        return first.IsNumber && second.IsNumber;
    }

    /// <summary>Returns whether a value is a valid table key, meaning that it is neither nil nor NaN.</summary>
    private static bool IsKey(in LuaValue key) => !key.IsNil && !(key.IsNumber && double.IsNaN(key.Number));

    private static LuaClosure CreateClosure(FunctionPrototype prototype, LuaClosure enclosing, ReadOnlySpan<LuaValue> registers)
    {
        var boxes = new Box[prototype.Captures.Length];
        for (var i = 0; i < boxes.Length; i++)
        {
            var capture = prototype.Captures[i];
            boxes[i] = capture.IsLocal ? registers[capture.Index].As<Box>()! : enclosing.Boxes[capture.Index];
        }

        return new LuaClosure(prototype, boxes, enclosing.Globals);
    }

    /// <summary>Executes a call instruction. A tail call to a Lua function replaces the current frame.</summary>
    /// <returns><see langword="true"/> if the callee is a Lua function, which the interpreter runs next.</returns>
    private bool TryCall(in Instruction instruction)
    {
        var frame = _frames[_depth - 1];
        var slot = frame.Base + instruction.A;
        var count = instruction.B > 0 ? instruction.B - 1 : _top - slot - 1;
        if (instruction.Operation == Operation.TailCall && _stack[slot].Is<LuaClosure>(out var closure))
        {
            state.Step();
            Array.Copy(_stack, slot, _stack, frame.Function, count + 1);
            _depth--;
            Enter(closure, frame.Function, count, frame.Wanted, frame.TailCalls + 1);
            return true;
        }

        return Begin(slot, count, instruction.C - 1);
    }

    private void PrepareFor(Span<LuaValue> loop)
    {
        ReadOnlySpan<string> names = ["initial value", "limit", "step"];
        for (var i = 0; i < names.Length; i++)
        {
            loop[i] = TryConvert(loop[i], out var number) ? number : throw Error($"'for' {names[i]} must be a number");
        }

        loop[0].Set(loop[0].Number - loop[2].Number);
    }

    /// <summary>
    /// Fetches the next values of a generic <c>for</c> loop. If the iterator is <c>next</c>, as with <c>pairs</c>, the table is read
    /// directly without a call.
    /// </summary>
    private void NextIn(in Instruction instruction)
    {
        var first = _frames[_depth - 1].Base + instruction.A;
        var values = first + 3;
        if (ReferenceEquals(_stack[first].As<object>(), state.Next) && _stack[first + 1].Is<LuaTable>(out var table) && instruction.B <= 2)
        {
            var key = _stack[first + 2];
            if (table.Next(ref key, out var value) is { } hasNext)
            {
                _stack[values] = hasNext ? key : default;
                _stack[values + 1] = value;
                return;
            }
        }

        Array.Copy(_stack, first, _stack, values, 3);
        Call(values, 2, instruction.B);
    }

    private void ExecuteSlowPath(in Instruction instruction)
    {
        var frame = _frames[_depth - 1];
        var constants = frame.Closure!.Prototype.Constants;
        var registers = _stack.AsSpan(frame.Base, frame.Closure.Prototype.RegisterCount);
        var target = frame.Base + instruction.A;
        switch (instruction.Operation)
        {
            case Operation.GetGlobal:
                _stack[target] = Index(frame.Closure.Globals, constants[instruction.C]);
                break;
            case Operation.SetGlobal:
                SetIndex(frame.Closure.Globals, constants[instruction.B], Operand(registers, constants, instruction.C));
                break;
            case Operation.GetIndex:
                _stack[target] = Index(registers[instruction.B], Operand(registers, constants, instruction.C), 0);
                break;
            case Operation.SetIndex:
                SetIndex(
                    registers[instruction.A],
                    Operand(registers, constants, instruction.B),
                    Operand(registers, constants, instruction.C),
                    0);
                break;
            case Operation.GetMethod:
                var container = registers[instruction.B];
                registers[instruction.A + 1] = container;
                _stack[target] = Index(container, Operand(registers, constants, instruction.C), 0);
                break;
            case Operation.Append:
                Append(instruction);
                break;
            case >= Operation.Add and <= Operation.Power:
                _stack[target] = Calculate(
                    instruction.Operation, Operand(registers, constants, instruction.B), Operand(registers, constants, instruction.C));
                break;
            case Operation.Minus:
                _stack[target] = Negate(registers[instruction.B]);
                break;
            case Operation.Length:
                _stack[target] = GetLength(registers[instruction.B]);
                break;
            case Operation.Concat:
                _stack[target] = Concat(frame.Base + instruction.B, instruction.C - instruction.B + 1);
                break;
            case Operation.Vararg:
                var count = instruction.B > 0 ? instruction.B - 1 : frame.Varargs;
                Reserve(target + count);
                Finish(frame.Function + 1 + frame.Closure.Prototype.ParameterCount, frame.Varargs, target, instruction.B - 1);
                break;
            default:
                throw new InvalidOperationException($"The Lua opcode {instruction.Operation} is not supported.");
        }
    }

    private void Append(in Instruction instruction)
    {
        var slot = _frames[_depth - 1].Base + instruction.A;
        var table = _stack[slot].As<LuaTable>()!;
        var count = instruction.B > 0 ? instruction.B - 1 : _top - slot - 1;
        table.Reserve(instruction.C - 1 + count);
        for (var i = count; i > 0; i--)
        {
            table[instruction.C - 1 + i] = _stack[slot + i];
        }
    }
}
