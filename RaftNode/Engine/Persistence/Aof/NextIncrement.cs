namespace RaftNode.Persistence.Aof;

/// <summary>Specifies which incremental file receives writes while a new AOF base file is being written.</summary>
internal enum NextIncrement
{
    /// <summary>No incremental file is used, because no writes are being appended.</summary>
    None,

    /// <summary>Writes go to a temporary first incremental file, which is added to the manifest together with the base file.</summary>
    First,

    /// <summary>Writes go to an additional incremental file, which is added to the manifest immediately.</summary>
    Additional,
}
