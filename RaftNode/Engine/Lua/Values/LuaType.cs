namespace RaftNode.Lua.Values;

/// <summary>Specifies the type of a Lua value.</summary>
internal enum LuaType
{
    Nil,
    Boolean,
    Number,
    String,
    Table,
    Function,
    Thread,
    UserData,
}
