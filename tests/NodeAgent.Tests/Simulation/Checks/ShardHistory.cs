using NodeAgent.Tests.Simulation.Servers;

namespace NodeAgent.Tests.Simulation.Checks;

/// <summary>Holds what the checks know about a shard. No node can see it.</summary>
internal sealed class ShardHistory
{
    public List<Write> Acknowledged { get; } = [];

    /// <summary>Gets or sets the server that most recently began to act as the primary.</summary>
    public RedisServer? Primary { get; set; }

    /// <summary>Gets or sets the <see cref="RedisServer.MasterSince"/> of that term.</summary>
    public long TermStart { get; set; } = -1;

    /// <summary>Gets or sets the last time at which the primary was missing, or couldn't rely on a quorum.</summary>
    public long LastTrouble { get; set; }

    /// <summary>Gets or sets the number of acknowledged writes for which the primary has had time to record floors.</summary>
    public int Secured { get; set; }

    /// <summary>Returns the writes that a copy lacks, except those that are already known to be lost.</summary>
    public IEnumerable<Write> FindMissing(Write? copy)
    {
        HashSet<Write> present = [];
        for (var write = copy; write is not null; write = write.Previous)
        {
            present.Add(write);
        }

        return Acknowledged.Where(write => write.Excuse is null && !present.Contains(write));
    }
}
