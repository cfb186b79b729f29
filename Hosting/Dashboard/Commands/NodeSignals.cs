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

/// <summary>Kills, pauses and resumes the process or container of a node.</summary>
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
            ? await Task.Run(() => SendToContainer(id, signal)).ConfigureAwait(false)
            : SendToProcess(int.Parse(id, CultureInfo.InvariantCulture), signal);
        if (error is null && signal != NodeSignal.Resume)
        {
            topology.Controller.RecordFault(node.Name, signal == NodeSignal.Kill ? "was killed" : "was paused", start);
        }

        return error is null ? null : $"{node.Name}: {error}";
    }

    private static string? SendToContainer(string id, NodeSignal signal)
    {
        var engine = Machine.ContainerRuntime.Command;
        var verb = signal switch { NodeSignal.Kill => "kill", NodeSignal.Pause => "pause", _ => "unpause" };
        var result = ProcessRunner.Run(CommandTimeout, engine, verb, id);

        // Freezing a container requires control groups, which a rootless engine may not have. Suspend the server itself in that case.
        if (!result.Succeeded && signal != NodeSignal.Kill
            && ProcessRunner.Run(CommandTimeout, engine, "kill", "--signal", signal == NodeSignal.Pause ? "STOP" : "CONT", id).Succeeded)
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
            using var process = Process.GetProcessById(id);
            send(process);
            return null;
        }
        catch (Exception failure) when (failure is Win32Exception or ArgumentException or InvalidOperationException)
        {
            return $"failed to signal process {id} ({failure.Message}). If the node has exited, start it again.";
        }
    }
}
