using NodeAgent.Core.Nodes;
using NodeAgent.Topologies.Cluster.Observation;
using RedisLib;
using RedisLib.Slots;

namespace NodeAgent.Topologies.Cluster.Resizing;

/// <summary>Removes nodes from a cluster.</summary>
internal static class Removal
{
    /// <summary>Makes all other nodes forget some nodes. They must do so within a minute, or gossip adds the nodes again.</summary>
    /// <returns>The reason why the nodes can't be forgotten, or null.</returns>
    public static async Task<string?> ForgetAsync(Node node, ClusterSurvey survey, IReadOnlyList<string> ids)
    {
        foreach (var master in ids.Select(survey.FindById).Where(server => server is { Myself.MasterId: null }))
        {
            var replies = await node.Host.SendAsync(master!.Endpoint, [RedisCommand.Create("DBSIZE")], Node.ReplyTimeout);
            if (replies is not [{ IsError: false } keys])
            {
                return $"waiting for {master.Name} to respond";
            }

            if (keys.AsInt64() > 0)
            {
                return $"{master.Name} has no hash slots but still has keys. Move or delete them.";
            }
        }

        RedisCommand[] commands = [.. ids.Select(id => RedisCommand.Create("CLUSTER", "FORGET", id))];
        await Task.WhenAll(
            survey.Servers.Where(server => !ids.Contains(server.Myself.Id)).Select(server => server.RunAsync(node.Host, commands)));
        return null;
    }

    /// <summary>Returns whether this node has no slots, and every member has forgotten it and knows an owner for every slot.</summary>
    public static async Task<bool> IsForgottenAsync(Node node)
    {
        if (await ClusterServer.ReadAsync(node.Host, node.Endpoint, agent: null, Node.ReplyTimeout) is not { Myself.Slots.Count: 0 } own)
        {
            return false;
        }

        foreach (var name in node.Servers)
        {
            if (await node.Peers.AskAsync(name, node.CreateRequest()) is not { } agent
                || await ClusterServer.ReadAsync(node.Host, agent) is not { Report.Nodes: var view }
                || view.CountSlots() != HashSlot.Count || view.Any(entry => entry.Id == own.Myself.Id))
            {
                return false;
            }
        }

        return true;
    }
}
