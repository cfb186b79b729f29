using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using NodeAgent.Core;
using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;
using NodeAgent.Host.Channel;
using NodeAgent.Host.Common;
using NodeAgent.Host.Network;
using NodeAgent.Host.Platform;
using NodeAgent.Host.Server;
using NodeAgent.Host.Storage;
using RedisLib;
using RedisLib.Resp;

namespace NodeAgent.Host;

/// <summary>Provides the core with a real server, network, volume and platform.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The connections must stay open until the process exits, after the server.")]
internal sealed class NodeHost : INodeHost
{
    /// <summary>The length of an ID, which gives it 80 random bits.</summary>
    private const int IdLength = 20;

    /// <summary>The interval between checks that the container still has its address. Reconnecting a network can change it.</summary>
    private static readonly TimeSpan AddressInterval = TimeSpan.FromSeconds(3);

    private readonly EventLoop _core;
    private readonly AgentSettings _settings;
    private readonly HostNames _names;
    private readonly Identity _identity;
    private readonly LocalServer _server;
    private readonly Orchestrator _orchestrator;
    private readonly HealthFiles? _health;
    private readonly Watchdog _watchdog = new();
    private readonly PeerNetwork _peers;

    /// <summary>Prepares the files of a node that owns its data directory.</summary>
    /// <exception cref="StartException">The environment is invalid.</exception>
    public NodeHost(NodeEnvironment node, HostNames names, EventLoop core)
    {
        (_core, _settings, _names, _health, Name) = (core, node.Settings, names, node.Health, node.Name);
        Placement = (node.Read("MACHINE"), node.Read("ZONE"));
        var host = GetHost(Name);
        Address = new(host, host, _settings.Port, _settings.BusPort, _settings.PeerTlsPort);
        _identity = new(Name, node.Secrets);
        _server = new(_settings, node.Secrets, node.Read, node.ConfigurationPath, node.ServerCommand, Log);
        _orchestrator = new(_settings.Shape, node.Read, node.Writer);
        var files = new DataDirectory(node.DataPath, Log);
        Files = files;
        var hints = HasOwnAddress ? new AddressHints(files) : null;
        _peers = new(_identity, peer => GetPorts(peer).Agent, peer => Resolver.ResolveAsync(GetHost(peer)), hints);
    }

    public string Name { get; }

    public NodeAddress Address { get; private set; }

    public (string? Machine, string? Zone) Placement { get; }

    public TimeProvider Time => TimeProvider.System;

    public string BootId => Machine.BootId;

    public string? Password => _identity.Secrets.Password;

    /// <inheritdoc/>
    /// <remarks>A local node has no limit of its own, although it can share one with the AppHost, as in a dev container.</remarks>
    public long? MemoryLimit => _settings.Local is null ? Machine.ReadMemoryLimit() : null;

    public IDataDirectory Files { get; }

    private bool HasOwnAddress => _settings is { ConnectsByName: false, Local: null };

    /// <summary>Finds the node's address, and follows any later change.</summary>
    public async Task FindAddressAsync()
    {
        if (HasOwnAddress)
        {
            SetAddress(await OwnAddress.FindAsync(Address.Name, _names.PodAddresses) ?? IPAddress.Loopback);
            EventLoop.Detach(FollowAddressAsync());
        }
    }

    /// <summary>Starts to listen for other agents, and to watch the core.</summary>
    public void Start(IAgent agent)
    {
        var address = _settings.Local?.ListenAddress is { } text ? IPAddress.Parse(text)
            : Socket.OSSupportsIPv6 ? IPAddress.IPv6Any
            : IPAddress.Any;
        _peers.Start(agent, new(address, _settings.Local?.DirectPorts.Agent ?? AgentSettings.AgentPort));
        _watchdog.Start(() =>
        {
            Log($"exiting, because the agent has been stuck for {Watchdog.MaxTicks} seconds");
            Environment.Exit(1);
        });
    }

    /// <summary>Ends the server, and tells the platform that the node has exited. Any thread can call this method.</summary>
    public void Exit()
    {
        _server.Process.KillAndWait();

        // Don't wait long for the files, because a disk that hangs may be the reason for the exit.
        var reporter = new Thread(() =>
        {
            _health?.Clear();
            _orchestrator.ReportExit();
        })
        { IsBackground = true };
        reporter.Start();
        _ = reporter.Join(Node.ReplyTimeout);
    }

    public string DeriveSecret(string purpose) => _identity.Secrets.DeriveText(purpose);

    public string CreateId() => RandomNumberGenerator.GetHexString(IdLength, lowercase: true);

    public Task DelayAsync(TimeSpan delay, CancellationToken cancellationToken = default) => _core.DelayAsync(delay, cancellationToken);

    public Task<ServerExit> RunServerAsync(IReadOnlyList<string> settings) => _server.RunAsync(Address, settings);

    public void StopServer(bool kill) => _server.Stop(kill);

    public Task<IReadOnlyList<RespValue>?> SendAsync(IReadOnlyList<RedisCommand> commands, TimeSpan timeout) =>
        _server.Client.SendAsync(commands, timeout);

    public Task<IReadOnlyList<RespValue>?> SendAsync(RedisEndpoint server, IReadOnlyList<RedisCommand> commands, TimeSpan timeout) =>
        _core.RunAsync(() => _server.Client.SendAsync(Localize(server), commands, timeout));

    public Task<NodeStatus?> AskAsync(string node, Request request, TimeSpan timeout) => _peers.AskAsync(node, request, timeout);

    public string? ExplainFailure(string node) => _peers.ExplainFailure(node);

    public async Task<bool> IsServingAsync(string node) =>
        (await Task.WhenAll((await _peers.LocateAsync(node)).Select(host => _server.Client.ProbeAsync(host, GetPorts(node).Server))))
        .Contains(true);

    public TopologyShape? ReadShape() => _settings.Local is null ? _orchestrator.ReadShape() : null;

    /// <inheritdoc/>
    /// <remarks>A local node stops at once, because the AppHost waits for a removal before it stops the node.</remarks>
    public Task<TimeSpan> ConfirmStopAsync() =>
        _settings.Local is null ? _orchestrator.ConfirmStopAsync() : Task.FromResult(TimeSpan.Zero);

    public void ReportPrimary(string? node) => _orchestrator.ReportPrimary(node);

    public void ReportHealth(bool isAlive, string? problem)
    {
        _watchdog.Reset();
        if (_health?.Report(isAlive, problem) == true)
        {
            _orchestrator.RefreshPrimary();
        }
    }

    /// <inheritdoc/>
    /// <remarks>A local node's lines have the time, which the AppHost needs for the spans of a failover.</remarks>
    public void Log(string message) =>
        Output.WriteLine(_settings.Local is null ? $"{Name}: {message}" : $"{Name}: {Time.GetUtcNow():HH':'mm':'ss'.'fff} {message}");

    private string GetHost(string node) => _settings.Local?.Host ?? _names.GetHost(node);

    /// <summary>Returns a node's announced ports. They are 0 for a local node that the AppHost no longer declares.</summary>
    private LocalPorts GetPorts(string node) => _settings.Local is { } local
        ? local.Peers.GetValueOrDefault(node) ?? new(0, 0)
        : new(_settings.Port, AgentSettings.AgentPort);

    /// <summary>Uses loopback for this node's server, because its name needs DNS and can lead to another revision.</summary>
    private RedisEndpoint Localize(RedisEndpoint server) => _settings.Local is { } local
        ? Address.IsAt(server) ? new("127.0.0.1", local.DirectPorts.Server) : server
        : server.Host == Address.Host ? new("127.0.0.1", server.Port) : server;

    private void SetAddress(IPAddress address)
    {
        _identity.Address = IPAddress.IsLoopback(address) ? null : address;
        Address = Address with { Host = address.ToString() };
    }

    private async Task FollowAddressAsync()
    {
        while (true)
        {
            await DelayAsync(AddressInterval);
            if ((_identity.Address is null || !OwnAddress.IsLocal(_identity.Address))
                && await OwnAddress.FindAsync(Address.Name, []) is { } address && !address.Equals(_identity.Address))
            {
                Log($"the node's address changed to {address}");
                SetAddress(address);
            }
        }
    }
}
