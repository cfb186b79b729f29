using System.Globalization;
using NodeAgent.Core.Nodes;
using NodeAgent.Topologies.Cluster.Observation;
using RedisLib;
using RedisLib.Modes.Cluster;
using RedisLib.Slots;

namespace NodeAgent.Topologies.Cluster.Layout;

/// <summary>Introduces nodes to each other, and assigns the slots of a new cluster.</summary>
internal sealed class Formation(Node node)
{
    /// <summary>The file that exists until all slots are assigned. It has a line for each master: NAME FIRST_SLOT LAST_SLOT.</summary>
    private const string AssignmentFile = "slot-assignment-v1";

    /// <summary>The time for handshakes to finish before they're repeated. Each one costs both servers a TLS handshake.</summary>
    private static readonly TimeSpan HandshakeTime = TimeSpan.FromSeconds(3);

    private TimeSpan _nextIntroduction;

    /// <summary>Saves the slots of each master, so that the assignment can resume after a crash.</summary>
    public Task<bool> PlanAsync(IReadOnlyList<LayoutNode> masters) =>
        SaveAsync(masters.Select(master => master.Name).Zip(GetShares(masters.Count)));

    /// <summary>Plans the rest of an assignment again, after the node that saved the plan has lost its volume.</summary>
    /// <remarks>The plan includes only whole shares for which no node knows an owner.</remarks>
    public async Task ReplanAsync(ClusterSurvey survey, int shards)
    {
        var unowned = GetShares(shards).Where(share => new[] { share }.Except(survey.Entries).SequenceEqual([share]));
        var plan = survey.Members.Where(server => server.Myself.IsEmptyMaster).Select(server => server.Name).Zip(unowned).ToList();
        if (plan.Count > 0 && survey.Missing.Count == 0 && node.Host.Files.Read(AssignmentFile) is null)
        {
            await SaveAsync(plan);
        }
    }

    /// <summary>Assigns the planned slots that have no owner yet. Returns null if there were none.</summary>
    /// <remarks>The nodes meet afterward, because they learn each other's slots in the handshake, and otherwise only by gossip.</remarks>
    public async Task<string?> AssignAsync(ClusterSurvey survey)
    {
        if (node.Host.Files.Read(AssignmentFile) is not { } text)
        {
            return null;
        }

        var pending = text.Split('\n').Select(Parse).Select(share => (share.Name, Slots: share.Slots.Except(survey.Entries)))
            .Where(share => share.Slots.Count > 0).ToList();
        if (pending.Count == 0)
        {
            return await node.Host.Files.DeleteAsync(AssignmentFile) ? null : $"failed to delete the file {AssignmentFile}";
        }

        await SetEpochsAsync(survey);
        await Task.WhenAll(pending.Select(share =>
        {
            // A node may have been removed or made a replica since the plan was saved.
            var planned = survey.Find(survey.MemberNames.Contains(share.Name) ? share.Name : node.Name);
            var owner = planned?.Myself.MasterId is { } masterId ? survey.FindById(masterId) : planned;
            return owner?.RunAsync(node.Host, ClusterServer.CreateAddSlots(share.Slots)) ?? Task.CompletedTask;
        }));
        return $"assigning the hash slots to {string.Join(", ", pending.Select(share => share.Name))}";
    }

    /// <summary>Introduces each pair of members, which is faster than gossip. Returns whether all of them know each other.</summary>
    public async Task<bool> IntroduceAsync(ClusterSurvey survey)
    {
        var strangers = survey.Members
            .Select((server, index) => (Server: server, Others: survey.Members.Skip(index + 1)
                .Where(other => !server.Knows(other) || !other.Knows(server)).ToList()))
            .Where(pair => pair.Others.Count > 0).ToList();
        if (strangers.Count > 0 && node.Now >= _nextIntroduction)
        {
            await SetEpochsAsync(survey);
            await Task.WhenAll(strangers.Select(
                pair => pair.Server.RunAsync(node.Host, [.. pair.Others.Select(other => ClusterServer.CreateMeet(other.Agent!.Address))])));
            _nextIntroduction = node.Now + HandshakeTime;
        }

        return strangers.Count == 0;
    }

    private static IEnumerable<SlotRange> GetShares(int count) =>
        Enumerable.Range(0, count).Select(index => ClusterPlan.GetSlotRange(index, count));

    private Task<bool> SaveAsync(IEnumerable<(string? Name, SlotRange Slots)> plan) => node.Host.Files.SaveAsync(
        AssignmentFile, string.Concat(plan.Select(share => $"{share.Name} {share.Slots.First} {share.Slots.Last}\n")));

    private static (string Name, SlotRange[] Slots) Parse(string line) =>
        line.Split(' ') is [var name, var first, var last] && ParseSlot(first) is >= 0 and var start && ParseSlot(last) >= start
            ? (name, [new(start, ParseSlot(last))])
            : ("", []);

    private static int ParseSlot(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var slot) && slot < HashSlot.Count ? slot : -1;

    /// <summary>Gives each new node its own epoch. Redis accepts that only before the node knows any other.</summary>
    /// <remarks>
    /// Nodes that resolve collisions concurrently can leave a replica with the same epoch as its master. If that's the highest epoch, a
    /// takeover doesn't increment it, and the old master can reclaim its slots. A node that is down may know a higher epoch.
    /// </remarks>
    private Task SetEpochsAsync(ClusterSurvey survey) => survey.Absent.Any() ? Task.CompletedTask : Task.WhenAll(survey.Members
        .Where(server => server is { Report.Nodes.Count: 1, Myself.ConfigEpoch: 0 })
        .Select((server, index) =>
            server.RunAsync(node.Host, RedisCommand.Create("CLUSTER", "SET-CONFIG-EPOCH", survey.CurrentEpoch + 1 + index))));
}
