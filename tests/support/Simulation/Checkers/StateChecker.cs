using RaftNode.Raft.Core.Log;
using RaftNode.Server.Data;
using RaftNode.Server.Features;
using RaftNode.Store.Tables;

namespace Simulation.Checkers;

/// <summary>Checks invariant I5: all nodes that have applied the log up to the same position have identical data.</summary>
internal sealed class StateChecker
{
    private readonly Dictionary<LogPosition, (string Digest, ulong Member)> _digests = [];

    public void Record(ulong nodeId, LogPosition position, string digest)
    {
        if (!_digests.TryAdd(position, (digest, nodeId)))
        {
            var known = _digests[position];
            ViolationException.Require(
                known.Digest == digest,
                "I5",
                $"at {position}, node {nodeId} has digest {digest}, but node {known.Member} has {known.Digest}");
        }
    }

    /// <summary>Returns a digest of a server's replicated state: its keys (as in <c>DEBUG DIGEST</c>), scripts and functions.</summary>
    public static string ComputeDigest(ServerContext server)
    {
        var digest = new DataDigest(server.State.Objects, ComputeHash).Compute(server.Databases);
        foreach (var program in server.State.Scripts.All.Concat(server.State.Libraries.All))
        {
            digest.Add(program);
        }

        return digest.ToString();
    }

    /// <summary>
    /// Computes a 64-bit hash, which is enough to distinguish states. SHA-1 would account for a third of the simulation's run time.
    /// </summary>
    private static void ComputeHash(ReadOnlySpan<byte> bytes, Span<byte> target)
    {
        target.Clear();
        BitConverter.TryWriteBytes(target, SipHash.Compute(bytes));
    }
}
