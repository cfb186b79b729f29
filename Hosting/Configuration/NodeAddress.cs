namespace RedisTopologies.Hosting.Configuration;

/// <summary>The address at which a node is reached: by clients on the host, by clients in containers, and by the other nodes.</summary>
/// <param name="Host">The IP address that the node announces.</param>
/// <param name="Port">The client port that it announces, the same inside and outside.</param>
/// <param name="BusPort">The port for its peers, of the cluster bus or of Raft, or 0 where there is none.</param>
/// <param name="ClearPort">The port without TLS of a node that has both kinds, else 0.</param>
internal readonly record struct NodeAddress(string Host, int Port, int BusPort = 0, int ClearPort = 0);
