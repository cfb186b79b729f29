using RaftNode.Lua.Values;

namespace RaftNode.Lua.Execution;

/// <summary>Defines the names of the Lua metamethods. See https://www.lua.org/manual/5.1/manual.html#2.8.</summary>
internal static class Metamethods
{
    public static readonly LuaString Index = LuaString.Of("__index"u8);
    public static readonly LuaString NewIndex = LuaString.Of("__newindex"u8);
    public static readonly LuaString Call = LuaString.Of("__call"u8);
    public static readonly LuaString Concat = LuaString.Of("__concat"u8);
    public static readonly LuaString Minus = LuaString.Of("__unm"u8);
    public static readonly LuaString Equal = LuaString.Of("__eq"u8);
    public static readonly LuaString Less = LuaString.Of("__lt"u8);
    public static readonly LuaString LessOrEqual = LuaString.Of("__le"u8);
    public static readonly LuaString Text = LuaString.Of("__tostring"u8);
    public static readonly LuaString Metatable = LuaString.Of("__metatable"u8);

    /// <summary>The names of the arithmetic metamethods, from <c>__add</c> to <c>__pow</c>, in opcode order.</summary>
    public static readonly LuaString[] Arithmetic =
    [
        LuaString.Of("__add"u8), LuaString.Of("__sub"u8), LuaString.Of("__mul"u8),
        LuaString.Of("__div"u8), LuaString.Of("__mod"u8), LuaString.Of("__pow"u8),
    ];
}
