using NodeAgent.Core.Messages;
using NodeAgent.Core.Settings;
using NodeAgent.Tests.Simulation.Runtime;

namespace NodeAgent.Tests.Simulation.Platform;

/// <summary>Models an agent's outgoing connection to another agent.</summary>
internal sealed class AgentLink(SimulatedNode node, SimulatedHost host, string peer)
{
    /// <summary>The silence after which the host replaces a connection, without the other agent regarding that as an exit.</summary>
    private const int MaxSilence = 2000;
    private const int AttemptInterval = 400;

    private readonly List<TaskCompletionSource<NodeStatus?>> _pending = [];
    private Socket? _socket;
    private long? _waitingSince;

    private Scheduler Scheduler => node.World.Scheduler;

    public void Ask(Request request, long deadline, TaskCompletionSource<NodeStatus?> reply)
    {
        if (Scheduler.Now - _waitingSince > MaxSilence)
        {
            Abandon();
        }

        if ((_socket ??= Connect()) is not { } socket)
        {
            var isRefused = node.World.Options.FailsFast && node.World.Find(peer)?.IsRunning != true;
            host.Process.After(isRefused ? 1 : Math.Min(AttemptInterval, deadline - Scheduler.Now), () =>
            {
                if (isRefused || Scheduler.Now >= deadline)
                {
                    reply.SetResult(null);
                }
                else
                {
                    Ask(request, deadline, reply);
                }
            });
            return;
        }

        _waitingSince ??= Scheduler.Now;
        _pending.Add(reply);
        host.Process.After(deadline - Scheduler.Now, () => Complete(reply, null));
        socket.Send(() => socket.Peer.Node.Host!.Handle(request, status => socket.Peer.Send(() =>
        {
            _waitingSince = socket == _socket ? null : _waitingSince;
            Complete(reply, status);
        })));
    }

    /// <summary>Drops the connection if it leads to an earlier run of an agent that has just connected to this one.</summary>
    public void OnIncoming(SimulatedHost other)
    {
        if (_socket?.Peer.Process != other.Process)
        {
            Abandon();
        }
    }

    private void ReportExit(Socket closed, SimulatedHost observer, string name)
    {
        if (Scheduler.Now - closed.LastReceived < AgentSettings.ExitEvidenceTime.TotalMilliseconds)
        {
            observer.OnDisconnected(name);
        }
    }

    private void Complete(TaskCompletionSource<NodeStatus?> reply, NodeStatus? status)
    {
        if (_pending.Remove(reply))
        {
            reply.SetResult(status);
        }
    }

    private void Abandon()
    {
        if (_socket is { } socket)
        {
            (socket.Closed, socket.Peer.Closed, _socket, _waitingSince) = (null, null, null, null);
            socket.Close();
            _pending.ToList().ForEach(reply => host.Process.After(0, () => Complete(reply, null)));
        }
    }

    private Socket? Connect()
    {
        if (node.World.Network.Reach(node, peer) is not { Host: { Process.IsResponsive: true } other } target
            || target.HasOtherSecret != node.HasOtherSecret)
        {
            return null;
        }

        var socket = Socket.Connect(node, host.Process, target, other.Process);
        socket.Peer.Closed = () => ReportExit(socket.Peer, other, node.Name);
        socket.Closed = () =>
        {
            Abandon();
            ReportExit(socket, host, peer);
        };
        other.GetLink(node.Name).OnIncoming(host);
        return socket;
    }
}
