namespace RaftNode.Store.Streams;

/// <summary>The fields and values of an entry that is to be added, by turns.</summary>
internal interface IFieldSource
{
    /// <summary>The number of fields, each with its value.</summary>
    int FieldCount { get; }

    /// <summary>A field when even, the value of the one before when odd.</summary>
    ReadOnlySpan<byte> this[int index] { get; }
}
