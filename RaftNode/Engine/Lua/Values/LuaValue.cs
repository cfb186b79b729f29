using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace RaftNode.Lua.Values;

/// <summary>
/// Represents a Lua value. The type is determined by the object reference, which is a shared marker object for numbers and Booleans.
/// </summary>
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

    public static LuaValue True { get; } = new(Marker.True, 0);

    public static LuaValue False { get; } = new(Marker.False, 0);

    /// <summary>Gets the userdata value that libraries such as <c>cjson</c> use to represent null, as distinct from nil.</summary>
    public static LuaValue Null { get; } = new(Marker.Null, 0);

    public readonly bool IsNil => _reference is null;

    public readonly bool IsNumber => ReferenceEquals(_reference, Marker.Number);

    /// <summary>
    /// Gets a value indicating whether the value is nil or false, which are the values that Lua conditions treat as false.
    /// </summary>
    public readonly bool IsFalse => _reference is null || ReferenceEquals(_reference, Marker.False);

    public readonly bool IsNull => ReferenceEquals(_reference, Marker.Null);

    /// <summary>Gets the numeric value, or 0 if the value isn't a number.</summary>
    public readonly double Number => _number;

    public readonly LuaType Type => _reference switch
    {
        null => LuaType.Nil,
        Marker mark => mark.Type,
        LuaString => LuaType.String,
        LuaTable => LuaType.Table,
        LuaFunction => LuaType.Function,
        _ => LuaType.Thread,
    };

    /// <summary>Gets the name of the value's type, as returned by the Lua <c>type</c> function.</summary>
    public readonly string TypeName => GetTypeName(Type);

    public static implicit operator LuaValue(double number) => new(Marker.Number, number);

    public static implicit operator LuaValue(bool value) => value ? True : False;

    public static implicit operator LuaValue(LuaString text) => new(text, 0);

    public static implicit operator LuaValue(LuaTable table) => new(table, 0);

    public static implicit operator LuaValue(LuaFunction function) => new(function, 0);

    /// <summary>Creates a Lua value from a string, table, function, or thread object. A null reference becomes nil.</summary>
    public static LuaValue Of(object? reference) => new(reference, 0);

    /// <summary>Returns the underlying object if it has the given type, or <see langword="null"/> otherwise.</summary>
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

    /// <summary>
    /// Sets this value to a number. The reference field is written only if it changes, because storing a reference is more expensive than
    /// storing a number.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Set(double number)
    {
        if (!ReferenceEquals(_reference, Marker.Number))
        {
            _reference = Marker.Number;
        }

        _number = number;
    }

    /// <summary>Returns whether two values are equal without invoking metamethods.</summary>
    public readonly bool RawEquals(in LuaValue other)
    {
        if (ReferenceEquals(_reference, other._reference))
        {
            return !IsNumber || _number == other._number;
        }

        return _reference is LuaString text && other._reference is LuaString otherText && text.Equals(otherText);
    }

    public static string GetTypeName(LuaType type) => type switch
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

    private sealed class Marker(LuaType type)
    {
        public static readonly Marker Number = new(LuaType.Number);
        public static readonly Marker True = new(LuaType.Boolean);
        public static readonly Marker False = new(LuaType.Boolean);
        public static readonly Marker Null = new(LuaType.UserData);

        public LuaType Type => type;
    }
}
