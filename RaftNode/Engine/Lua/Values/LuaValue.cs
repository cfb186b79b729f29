using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace RaftNode.Lua.Values;

/// <summary>A Lua value. The reference gives its type, and is a marker for values that are not objects.</summary>
internal struct LuaValue
{
    private object? _reference;
    private double _number;

    private LuaValue(object? reference, double number)
    {
        _reference = reference;
        _number = number;
    }

    public static LuaValue Nil => default;

    public static LuaValue True { get; } = new(Mark.True, 0);

    public static LuaValue False { get; } = new(Mark.False, 0);

    /// <summary>The userdata that libraries use in place of a null that is no nil.</summary>
    public static LuaValue Null { get; } = new(Mark.Null, 0);

    public readonly bool IsNil => _reference is null;

    public readonly bool IsNumber => ReferenceEquals(_reference, Mark.Number);

    /// <summary>Whether a condition takes it for false: nil and false.</summary>
    public readonly bool IsFalse => _reference is null || ReferenceEquals(_reference, Mark.False);

    public readonly bool IsNull => ReferenceEquals(_reference, Mark.Null);

    /// <summary>The number; 0 for a value of another type.</summary>
    public readonly double Number => _number;

    public readonly LuaType Type => _reference switch
    {
        null => LuaType.Nil,
        Mark mark => mark.Type,
        LuaString => LuaType.String,
        LuaTable => LuaType.Table,
        LuaFunction => LuaType.Function,
        _ => LuaType.Thread,
    };

    /// <summary>The name of its type, as <c>type</c> has it.</summary>
    public readonly string TypeName => NameOf(Type);

    public static implicit operator LuaValue(double number) => new(Mark.Number, number);

    public static implicit operator LuaValue(bool value) => value ? True : False;

    public static implicit operator LuaValue(LuaString text) => new(text, 0);

    public static implicit operator LuaValue(LuaTable table) => new(table, 0);

    public static implicit operator LuaValue(LuaFunction function) => new(function, 0);

    /// <summary>The value that an object of Lua is: a string, a table, a function, a thread, or null for nil.</summary>
    public static LuaValue Of(object? reference) => new(reference, 0);

    /// <summary>The object that it is, or null.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly T? As<T>()
        where T : class => _reference as T;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly bool Is<T>([NotNullWhen(true)] out T? reference)
        where T : class
    {
        reference = _reference as T;
        return reference is not null;
    }

    /// <summary>Makes it a number. The reference is written only where it changes, since that costs more than the number.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Set(double number)
    {
        if (!ReferenceEquals(_reference, Mark.Number))
        {
            _reference = Mark.Number;
        }

        _number = number;
    }

    /// <summary>Whether two values are the same without asking a metatable.</summary>
    public readonly bool RawEquals(in LuaValue other)
    {
        if (ReferenceEquals(_reference, other._reference))
        {
            return !IsNumber || _number == other._number;
        }

        return _reference is LuaString text && other._reference is LuaString otherText && text.Equals(otherText);
    }

    public static string NameOf(LuaType type) => type switch
    {
        LuaType.Nil => "nil",
        LuaType.Boolean => "boolean",
        LuaType.Number => "number",
        LuaType.String => "string",
        LuaType.Table => "table",
        LuaType.Function => "function",
        LuaType.Thread => "thread",
        _ => "userdata",
    };

    private sealed class Mark(LuaType type)
    {
        public static readonly Mark Number = new(LuaType.Number);
        public static readonly Mark True = new(LuaType.Boolean);
        public static readonly Mark False = new(LuaType.Boolean);
        public static readonly Mark Null = new(LuaType.UserData);

        public LuaType Type => type;
    }
}
