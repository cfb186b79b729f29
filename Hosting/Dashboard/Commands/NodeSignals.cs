using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Dashboard.Commands;

/// <summary>Specifies a signal that can be sent to the process or container of a node.</summary>
internal enum NodeSignal
{
    Kill,
    Pause,
    Resume,
}

/// <summary>Kills, pauses and resumes the container of a node or all of its processes, as a failure of its machine would.</summary>
internal static class NodeSignals
{
    /// <summary>The timeout for a container engine command such as <c>docker kill</c>.</summary>
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Sends a signal to a node. Returns null on success, or an error message on failure.</summary>
    public static async Task<string?> SendAsync(
        RunningTopology topology, IRedisNodeResource node, NodeSignal signal, CancellationToken cancellationToken)
    {
        // Aspire exposes the process ID or container ID of a resource as a snapshot property.
        var notifications = topology.Services.Notifications;
        var current = await notifications.WaitForResourceAsync(node.Name, _ => true, cancellationToken).ConfigureAwait(false);
        var properties = current.Snapshot.Properties;
        var idValue = properties.FirstOrDefault(property => property.Name is "executable.pid" or "container.id")?.Value;
        if (!NodeStates.IsRunning(current.Snapshot.State?.Text)
            || Convert.ToString(idValue, CultureInfo.InvariantCulture) is not { Length: > 0 } id)
        {
            return $"{node.Name} is not running. Start it first.";
        }

        if (signal == NodeSignal.Pause && NodeStatus.IsPaused(current.Snapshot))
        {
            return null;
        }

        var start = topology.Services.Time.GetUtcNow();
        var error = node is RedisNodeContainerResource
            ? await Task.Run(() => SendToContainer(id, signal, topology.Resource.HasLocalAgents)).ConfigureAwait(false)
            : SendToProcess(int.Parse(id, CultureInfo.InvariantCulture), signal);
        if (error is null && signal != NodeSignal.Resume)
        {
            topology.Controller.RecordFault(node.Name, signal == NodeSignal.Kill ? "was killed" : "was paused", start);
        }

        return error is null ? null : $"{node.Name}: {error}";
    }

    private static string? SendToContainer(string id, NodeSignal signal, bool hasAgent)
    {
        var engine = Machine.ContainerRuntime.Command;
        var verb = signal switch { NodeSignal.Kill => "kill", NodeSignal.Pause => "pause", _ => "unpause" };
        var result = ProcessRunner.Run(CommandTimeout, engine, verb, id);

        // Freezing a container requires control groups, which a rootless engine may not have. Suspend its processes in that case.
        // Only the engine can signal the first process, which is the server unless the node has an agent.
        var name = signal == NodeSignal.Pause ? "STOP" : "CONT";
        string[] fallback = hasAgent ? ["exec", id, "sh", "-c", $"kill -{name} -1"] : ["kill", "--signal", name, id];
        if (!result.Succeeded && signal != NodeSignal.Kill && ProcessRunner.Run(CommandTimeout, engine, fallback).Succeeded)
        {
            return null;
        }

        var reason = result.Error.Length > 0 ? result.Error : $"exit code {result.ExitCode}";
        return result.Succeeded ? null : $"'{engine} {verb}' failed ({reason}). Check the container with '{engine} ps --all'.";
    }

    private static string? SendToProcess(int id, NodeSignal signal)
    {
        // A signal sent to PID 0 would go to the AppHost's entire process group.
        if (id <= 0)
        {
            return "the process ID isn't available yet. Try again in a moment.";
        }

        Action<Process> send = signal switch
        {
            NodeSignal.Kill => process => process.Kill(),
            NodeSignal.Pause => ProcessControl.Pause,
            _ => ProcessControl.Resume,
        };
        try
        {
            // Suspend the agent before a kill, so that it neither restarts the server nor exits before the server does.
            var descendants = ProcessTree.WithDescendants($"{id}", ProcessTree.ListChildren()).Skip(1).ToList();
            using var process = Process.GetProcessById(id);
            if (signal != NodeSignal.Resume)
            {
                ProcessControl.Pause(process);
            }

            descendants.ForEach(descendant => SendToDescendant(int.Parse(descendant, CultureInfo.InvariantCulture), send));
            if (signal != NodeSignal.Pause)
            {
                send(process);
            }

            return null;
        }
        catch (Exception failure) when (failure is Win32Exception or ArgumentException or InvalidOperationException)
        {
            return $"failed to signal process {id} ({failure.Message}). If the node has exited, start it again.";
        }
    }

    private static void SendToDescendant(int id, Action<Process> send)
    {
        try
        {
            using var process = Process.GetProcessById(id);
            send(process);
        }
        catch (Exception failure) when (failure is Win32Exception or ArgumentException or InvalidOperationException)
        {
            // The process has exited, as a server's child does when it has saved the data.
        }
    }
}
