using System.Collections.ObjectModel;
using RedisLib;
using RedisLib.Resp;

namespace RedisTopologies.Hosting.Control.Observation;

/// <summary>Holds what a node last reported about itself, which can differ from what its peers believe.</summary>
/// <param name="Endpoint">The node's announced endpoint.</param>
internal sealed record NodeSnapshot(RedisEndpoint Endpoint)
{
    /// <summary>Gets how the node responded to the last poll.</summary>
    public NodeResponse Response { get; init; }

    /// <summary>Gets the fields of the node's last <c>INFO</c> reply. They are outdated unless the node replied to the last poll.</summary>
    public IReadOnlyDictionary<string, string> Info { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Gets the reply to <see cref="TopologyObserver.MasterQuery"/>, if that query was sent.</summary>
    public RespValue MasterReply { get; init; }

    /// <summary>Gets a value indicating whether the node considers itself a master, or a leader that is ready.</summary>
    public bool IsMaster => Info.GetValueOrDefault("role") == "master";
}

/// <summary>Specifies how a node responded to a poll.</summary>
internal enum NodeResponse
{
    NotPolled,
    Replied,

    /// <summary>The node is running but returned an error, for example because it's busy or its password has changed.</summary>
    Rejected,

    /// <summary>The node is unreachable, or its reply is overdue.</summary>
    Silent,
}
