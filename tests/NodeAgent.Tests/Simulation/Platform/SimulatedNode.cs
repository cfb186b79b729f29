using NodeAgent.Core.Messages;
using NodeAgent.Core.Settings;
using NodeAgent.Tests.Simulation.Runtime;
using NodeAgent.Tests.Simulation.Servers;

namespace NodeAgent.Tests.Simulation.Platform;

/// <summary>Models a node's container and volume, and what the platform does to them.</summary>
internal sealed class SimulatedNode(World world, string name, int number, NodeKind kind)
{
    /// <summary>The time that the platform lets a container take to stop.</summary>
    public const int GracePeriod = 60_000;

    public World World => world;

    public string Name => name;

    public int Number => number;

    /// <summary>Gets the number of the node's machine. There are three machines.</summary>
    public int Machine => ((number - 1) % 3) + 1;

    public NodeKind Kind => kind;

    public string Address { get; private set; } = "";

    public int Boots { get; private set; }

    public Disk Disk { get; private set; } = new(world.Scheduler);

    /// <summary>Gets or sets a value indicating whether the server has shut down, and has saved a snapshot.</summary>
    public bool HasFinalSnapshot { get; set; }

    public List<Socket> Sockets { get; } = [];

    /// <summary>Gets the running agent's host, or null if the container isn't running.</summary>
    public SimulatedHost? Host { get; private set; }

    public Server? Server => Host?.Server;

    public RedisServer? Redis => Server is RedisServer { Process.IsAlive: true } server ? server : null;

    public bool IsRunning => Host is not null;

    public bool IsReady => Host is { Problem: null, Process.IsResponsive: true };

    /// <summary>Gets or sets a value indicating whether the platform starts the container again if it exits.</summary>
    public bool IsWanted { get; set; }

    /// <summary>Gets or sets a value indicating whether the node was already stopping when a resize last removed it.</summary>
    public bool WasRemovedWhileStopping { get; set; }

    public int LoadTime { get; set; } = world.Options.LoadTime;

    /// <summary>Gets or sets the time for which the replication stream to this node waits in its master's memory.</summary>
    public int ReplicationLag { get; set; }

    public double PacketLoss { get; set; }

    /// <summary>Gets or sets a value indicating whether the node has a different secret, so that agent handshakes with it fail.</summary>
    public bool HasOtherSecret { get; set; }

    /// <summary>Gets or sets the number of faults that currently affect this node.</summary>
    public int Faults { get; set; }

    /// <summary>Gets the host name. Where a cluster's addresses change, it has a suffix, as on Kubernetes.</summary>
    public string HostName => Kind == NodeKind.Cluster && world.Options.Addressing != Addressing.Fixed ? $"{Name}-service.shop" : Name;

    public long LastFault { get; set; }

    public long? LastCrash { get; set; }

    public long LastNetworkFault { get; set; }

    public bool IsHung => Host?.Process.IsPaused == true || Server?.Process is { IsAlive: true, IsPaused: true };

    public long LastHang { get => IsHung ? Scheduler.Now : field; set; }

    private Scheduler Scheduler => world.Scheduler;

    public void StartAfter(int delay)
    {
        IsWanted = true;
        StartIfWanted(delay);
    }

    public void Start()
    {
        IsWanted = true;
        if (Host is null)
        {
            Address = world.Network.Attach(this);
            Log($"starts at {Address}");
            Host = new(this);
        }
    }

    /// <summary>Reconnects the running container to the network, which ends its connections without closing them.</summary>
    public void Reconnect()
    {
        Sockets.ToList().ForEach(socket => socket.Vanish());
        world.Network.Detach(this);
        Address = world.Network.Attach(this);
        Log($"moves to {Address}");
    }

    /// <summary>Stops the container gracefully.</summary>
    /// <param name="restartAfter">The time after its exit at which it starts again, or null to leave it stopped.</param>
    public void Stop(int? restartAfter = null)
    {
        IsWanted = restartAfter is not null;
        if (Host is { IsStopping: false } host)
        {
            Log("receives SIGTERM");
            host.Stop(restartAfter ?? 0);
            Scheduler.After(world.IsMember(this) ? GracePeriod : 10 * GracePeriod, () =>
            {
                if (Host == host)
                {
                    Log("is killed at the end of the grace period");
                    End(restartAfter ?? 0);
                }
            });
        }
    }

    /// <inheritdoc cref="Stop" path="/param"/>
    public void Kill(int? restartAfter = null)
    {
        Log("is killed");
        world.Ledger.OnCrash(this);
        IsWanted = restartAfter is not null;
        End(restartAfter ?? 0);
    }

    /// <summary>Ends the container without closing its connections, and discards what it hasn't flushed to its disk.</summary>
    /// <inheritdoc cref="Stop" path="/param"/>
    public void LosePower(int? restartAfter = null)
    {
        Log("loses power");
        world.Ledger.OnCrash(this);
        world.Ledger.OnPowerFailure(this);
        Sockets.ToList().ForEach(socket => socket.Vanish());
        Disk.Files.ToList().ForEach(file => file.LosePower());
        (IsWanted, Boots) = (restartAfter is not null, Boots + 1);
        End(restartAfter ?? 0);
    }

    /// <summary>Replaces the volume of a container that isn't running with an empty one.</summary>
    public void LoseDisk()
    {
        Log("loses its disk");
        world.Ledger.OnDiskLost(this);
        Disk = new(Scheduler);
    }

    public void KillServer()
    {
        if (Server is { Process.IsAlive: true } server)
        {
            world.Ledger.OnCrash(this);
            server.Exit(137, "killed");
        }
    }

    /// <summary>Runs an operator's command. There is no result if the container exits first.</summary>
    public void RunCommand(string command, Action<CommandResult?>? returned = null)
    {
        Log($"receives the command '{command}'");
        var host = Host;
        host?.Process.After(0, () => host.Handle(new(RequestKind.Command, name) { Command = [command] }, status =>
        {
            Log($"'{command}' returns {status.Result}");
            returned?.Invoke(status.Result);
        }));
    }

    public void End(int restartAfter)
    {
        if (Host is { } host)
        {
            host.Process.End();
            host.Server?.Process.End();
            Sockets.ToList().ForEach(socket => socket.Close());
            world.Network.Detach(this);
            Host = null;
        }

        StartIfWanted(restartAfter);
    }

    public void Log(string message) => Scheduler.Log(name, $"* {message}");

    public override string ToString() => name;

    private void StartIfWanted(int delay) => Scheduler.After(delay, () =>
    {
        if (IsWanted && world.IsMember(this))
        {
            Start();
        }
    });
}
