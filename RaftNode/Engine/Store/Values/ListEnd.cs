namespace RaftNode.Store.Values;

/// <summary>Specifies an end of a list, corresponding to the Redis <c>LEFT</c> and <c>RIGHT</c> arguments.</summary>
internal enum ListEnd
{
    /// <summary>The head of the list, at index 0.</summary>
    Left,

    /// <summary>The tail of the list.</summary>
    Right,
}
