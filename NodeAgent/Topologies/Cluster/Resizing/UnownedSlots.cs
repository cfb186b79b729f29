using NodeAgent.Core.Nodes;
using NodeAgent.Topologies.Cluster.Observation;
using RedisLib;
using RedisLib.Slots;

namespace NodeAgent.Topologies.Cluster.Resizing;

/// <summary>Assigns the slots that a source has given up, but whose target crashed before it or its replica had saved the change.</summary>
internal sealed class UnownedSlots(Node node)
{
    /// <summary>The time for which the same slots must lack an owner. The reports of nodes aren't simultaneous.</summary>
    private static readonly TimeSpan ConfirmationTime = TimeSpan.FromSeconds(5);

    private (IReadOnlyList<SlotRange> Ranges, TimeSpan Since) _suspected = ([], default);

    /// <summary>Gives each such slot to the master that has its keys. Returns what it did, or null if it did nothing.</summary>
    /// <remarks>Call this method for every survey, so that the confirmation timer is reset when the slots have an owner again.</remarks>
    public async Task<string?> AssignAsync(ClusterSurvey survey)
    {
        SlotRange[] all = [new(0, HashSlot.Count - 1)];
        var ranges = survey.IsCovered || survey.Missing.Count > 0
            ? []
            : all.Except(survey.Servers.Select(server => server.Myself).Concat(survey.Absent.SelectMany(entries => entries)));
        _suspected = ranges.SequenceEqual(_suspected.Ranges) ? _suspected : (ranges, node.Now);
        if (ranges.Count == 0 || node.Now - _suspected.Since < ConfirmationTime)
        {
            return null;
        }

        _suspected = ([], default);
        int[] slots = [.. ranges.SelectMany(range => Enumerable.Range(range.First, range.Count))];
        var masters = survey.Servers.Where(server => server.Myself.MasterId is null).ToList();
        RedisCommand[] queries = [.. slots.Select(slot => RedisCommand.Create("CLUSTER", "COUNTKEYSINSLOT", slot))];
        var counts = await Task.WhenAll(masters.Select(master => node.Host.SendAsync(master.Endpoint, queries, Node.ReplyTimeout)));
        if (masters.Count == 0 || Array.Exists(counts, replies => replies?.Any(reply => reply.IsError) != false))
        {
            return null;
        }

        foreach (var share in slots.Index().GroupBy(
            slot => Enumerable.Range(0, masters.Count).MaxBy(master => counts[master]![slot.Index].AsInt64()), slot => slot.Item))
        {
            var owner = masters[share.Key];
            await owner.RunAsync(node.Host, [
                RedisCommand.Create("CLUSTER", "BUMPEPOCH"),
                .. share.Select(slot => RedisCommand.Create("CLUSTER", "SETSLOT", slot, "NODE", owner.Myself.Id)),
            ]);
        }

        return $"assigning the hash slots that an interrupted move left without an owner: {string.Join(", ", ranges)}";
    }
}
