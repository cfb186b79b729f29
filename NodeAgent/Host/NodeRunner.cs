using System.Net.Sockets;
using NodeAgent.Core;
using NodeAgent.Core.Nodes;
using NodeAgent.Host.Common;
using NodeAgent.Host.Network;
using NodeAgent.Topologies;

namespace NodeAgent.Host;

/// <summary>Implements the command <c>start</c>, which runs a node until it stops. The server always exits first.</summary>
internal sealed class NodeRunner
{
    private readonly EventLoop _core = new("Core");
    private volatile NodeHost? _host;
    private Agent? _agent;

    public static int Run(string directory, string[] serverCommand)
    {
        var runner = new NodeRunner();
        AppDomain.CurrentDomain.ProcessExit += (_, _) => runner._host?.Exit();
        AppDomain.CurrentDomain.UnhandledException += (_, failure) => Crash(failure.ExceptionObject);
        using var signals = new StopSignals(() => runner._core.Post(runner.Stop));
        return runner._core.RunAsync(() => runner.RunAsync(directory, serverCommand)).GetAwaiter().GetResult();
    }

    /// <summary>Exits without the core dump that the runtime would write, which contains secrets and delays the restart.</summary>
    private static void Crash(object exception)
    {
        NodeEnvironment.Log($"exiting, because the agent failed: {exception}");
        Environment.Exit(1);
    }

    private async Task<int> RunAsync(string directory, string[] serverCommand)
    {
        try
        {
            var node = new NodeEnvironment(directory, serverCommand);
            Func<Agent, Task>? giveWay = null;
            if (OperatingSystem.IsLinux() && node.Read("CONTAINER_APP_REVISION") is { } revision)
            {
                var handover = new RevisionHandover(node, revision);
                await handover.AcquireAsync();
                giveWay = handover.GiveWayAsync;
            }

            var host = _host = new(node, await HostNames.LoadAsync(node.Name, node.Settings.Topology, node.Read), _core);
            await host.FindAddressAsync();
            _agent = new(host, node.Settings, Roles.Create);
            host.Start(_agent);
            EventLoop.Detach(giveWay?.Invoke(_agent) ?? Task.CompletedTask);
        }
        catch (Exception exception) when (exception is StartException or SocketException || SmallFile.IsFailure(exception))
        {
            NodeEnvironment.Log($"cannot start: {exception.Message}");
            return 1;
        }

        return await _agent.RunAsync();
    }

    private void Stop()
    {
        if (_agent is null)
        {
            Environment.Exit(0);
        }

        _agent.Stop();
    }
}
