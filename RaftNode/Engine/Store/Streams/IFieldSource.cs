namespace RaftNode.Store.Streams;

/// <summary>Provides the field-value pairs of a stream entry that is being added.</summary>
internal interface IFieldSource
{
    /// <summary>Gets the number of field-value pairs.</summary>
    int FieldCount { get; }

    /// <summary>Gets a field name at an even index, or the value of the preceding field at an odd index.</summary>
    ReadOnlySpan<byte> this[int index] { get; }
}
