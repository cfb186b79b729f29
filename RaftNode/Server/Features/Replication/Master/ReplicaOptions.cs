namespace RaftNode.Server.Features.Replication.Master;

/// <summary>The facts that a client states by REPLCONF before it asks for the data.</summary>
internal sealed class ReplicaOptions
{
    public string? Host { get; set; }

    public long Port { get; set; }

    /// <summary>Whether it takes a new id with +CONTINUE.</summary>
    public bool KnowsSecondId { get; set; }

    /// <summary>Whether it certainly executes HPEXPIREAT: it has said so, or it gets a snapshot that older servers refuse.</summary>
    public bool KnowsFieldExpiry { get; set; }

    /// <summary>Whether it wants the snapshot without the stream, as <c>redis-cli --rdb</c> does.</summary>
    public bool WantsSnapshotOnly { get; set; }

    /// <summary>Whether the snapshot is to have no keys, as for <c>redis-cli --functions-rdb</c> and <c>--replica</c>.</summary>
    public bool WantsFunctionsOnly { get; set; }
}
