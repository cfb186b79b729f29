using Operations.Deployments;

namespace Operations.Clients;

/// <summary>An acknowledged SET or DEL. Each key is set once, and deleted at most once.</summary>
/// <param name="Key">The key.</param>
/// <param name="IsSet">True for SET, and false for DEL.</param>
/// <param name="Node">The node that acknowledged the write.</param>
/// <param name="Time">The time of the acknowledgment.</param>
internal sealed record Write(string Key, bool IsSet, string? Node, TimeSpan Time);

/// <summary>The writes that Redis itself may lose, because the suite killed or paused a primary before it had replicated them.</summary>
/// <param name="Node">The primary.</param>
/// <param name="Time">The time of the fault.</param>
/// <param name="Covers">Determines whether the primary hadn't replicated one of its writes.</param>
internal sealed record Excuse(string Node, TimeSpan Time, Func<Write, bool> Covers);

/// <summary>Records the last acknowledged write of each key, and compares the topology's data with it.</summary>
internal sealed class Ledger(Deployment deployment)
{
    /// <summary>The number of deleted keys to keep checking, which bounds the duration of an audit.</summary>
    private const int MaxDeletedKeys = 5000;

    /// <summary>The time after a fault within which a writer can still receive a reply that the primary had sent before it.</summary>
    private static readonly TimeSpan ReplyDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>The time for which a new replica can receive no writes. Redis waits for its first acknowledgment.</summary>
    private static readonly TimeSpan StreamDelay = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Write> _writes = [];
    private readonly Queue<string> _deletable = [];
    private readonly List<Excuse> _excuses = [];
    private TimeSpan _lastAudit;

    public void Add(Write write)
    {
        lock (_lock)
        {
            _writes[write.Key] = write;
            if (write.IsSet)
            {
                _deletable.Enqueue(write.Key);
            }
        }
    }

    /// <summary>Takes the oldest key for deletion. The key's state is unknown until a write for it is added again.</summary>
    public Write? TakeOldest()
    {
        lock (_lock)
        {
            return _deletable.TryDequeue(out var key) && _writes.Remove(key, out var write) ? write : null;
        }
    }

    public void Add(Excuse excuse)
    {
        lock (_lock)
        {
            _excuses.Add(excuse);
        }
    }

    /// <summary>Disallows any loss from the faults that occurred during a command that reported no lost writes.</summary>
    public void WithdrawExcuses(TimeSpan commandStart)
    {
        var end = Wait.Now;
        lock (_lock)
        {
            foreach (var (index, excuse) in _excuses.Index().Where(excuse => excuse.Item.Time >= commandStart).ToArray())
            {
                _excuses[index] = excuse with { Covers = write => write.Time > end && excuse.Covers(write) };
            }
        }
    }

    /// <summary>Returns the recent writes that a node acknowledged, and that one of its replicas has.</summary>
    private async Task<HashSet<Write>> FindReplicatedAsync(string primary)
    {
        var recent = Select(write => write.Node == primary && write.Time > _lastAudit - StreamDelay);
        string[][] commands = [["READONLY"], .. recent.Select(write => new[] { "EXISTS", write.Key })];
        var copies = await Task.WhenAll(deployment.Servers.Except([primary]).Select(node => deployment.QueryAllAsync(node, commands)));

        // An empty replica lacks every key, so a deletion counts as replicated only if no replica has the key.
        return [.. recent.Where((write, index) => copies.Select(copy => copy?[index + 1]).OfType<long>().ToArray() is { Length: > 0 } found
            && found.Contains(1) == write.IsSet)];
    }

    /// <summary>Creates the excuse for the writes that a primary hadn't replicated. Call this just after killing or pausing it.</summary>
    public async Task ExcuseUnreplicatedAsync(string primary)
    {
        var (time, since) = (Wait.Now, _lastAudit - StreamDelay);
        var replicated = await FindReplicatedAsync(primary);
        Add(new Excuse(primary, time, write => write.Time > since && write.Time < time + ReplyDelay && !replicated.Contains(write)));
        Log.Write($"the replicas of {primary} have {replicated.Count} of its recent writes");
    }

    /// <summary>Reads every key from its primary, and returns the writes that were undone. The writers must be stopped.</summary>
    public async Task<List<Write>> FindUndoneAsync(TimeSpan timeout)
    {
        var unread = Select(_ => true).ToList();
        var undone = new List<Write>();
        await Wait.UntilNoErrorAsync(
            async () =>
            {
                // In a cluster, each primary replies with MOVED for the keys of the others.
                foreach (var primary in await deployment.FindPrimariesAsync())
                {
                    var replies = await deployment.QueryAllAsync(primary, [.. unread.Select(write => new[] { "EXISTS", write.Key })]);
                    undone.AddRange(unread.Where((write, index) => replies?[index] is long count && (count == 1) != write.IsSet));
                    unread = [.. unread.Where((_, index) => replies?[index] is not long)];
                }

                return unread.Count == 0 ? null : $"{unread.Count} keys can't be read";
            },
            timeout);
        return undone;
    }

    /// <summary>Returns the undone writes that have no excuse, and the number of the others. It then forgets both.</summary>
    public async Task<(Write[] Lost, int Excused)> AuditAsync(TimeSpan timeout)
    {
        var undone = await FindUndoneAsync(timeout);
        lock (_lock)
        {
            Write[] lost = [.. undone.Where(write => !_excuses.Exists(excuse => excuse.Node == write.Node && excuse.Covers(write)))];
            var oldDeletions = _writes.Values.Where(write => !write.IsSet).OrderByDescending(write => write.Time).Skip(MaxDeletedKeys);
            Array.ForEach([.. undone, .. oldDeletions], write => _writes.Remove(write.Key));
            _excuses.Clear();
            _lastAudit = Wait.Now;
            return (lost, undone.Count - lost.Length);
        }
    }

    private Write[] Select(Func<Write, bool> predicate)
    {
        lock (_lock)
        {
            return [.. _writes.Values.Where(predicate)];
        }
    }
}
