namespace RaftNode.Lua.Values;

/// <summary>The types of Lua.</summary>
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
