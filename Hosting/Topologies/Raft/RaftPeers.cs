using RedisLib;
using RedisTopologies.Hosting.Control.Statistics;

namespace RedisTopologies.Hosting.Topologies.Raft;

/// <summary>
/// Parses the peer entries in a <c>RAFT.INFO</c> reply, such as <c>raft_node1:id=2,state=connected,...,client=127.0.0.1:6380,...</c>.
/// </summary>
internal static class RaftPeers
{
    private const string PeerPrefix = "raft_node";

    public static RedisCommand InfoCommand { get; } = RedisCommand.Create("RAFT.INFO");

    public static IReadOnlyList<string> GetPeerIds(IReadOnlyDictionary<string, string> info) =>
        [.. ParsePeers(info).Select(peer => peer["id"])];

    /// <summary>Returns the client addresses of the peers that the node is connected to.</summary>
    public static IReadOnlyList<string> GetConnectedPeers(IReadOnlyDictionary<string, string> info) =>
        [.. ParsePeers(info).Where(peer => peer["state"] == "connected").Select(peer => peer["client"])];

    /// <summary>Returns the client address of the peer with the given ID, or null if there is no such peer.</summary>
    public static string? GetClientAddress(IReadOnlyDictionary<string, string> info, string? id) =>
        ParsePeers(info).FirstOrDefault(peer => peer["id"] == id)?["client"];

    private static IEnumerable<IReadOnlyDictionary<string, string>> ParsePeers(IReadOnlyDictionary<string, string> info) => info
        .Where(line => line.Key.StartsWith(PeerPrefix, StringComparison.Ordinal) && char.IsAsciiDigit(line.Key[^1]))
        .OrderBy(line => line.Key, StringComparer.Ordinal)
        .Select(line => ReplyFields.ParseList(line.Value));
}
