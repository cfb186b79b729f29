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
    private readonly HealthFiles _health;
    private readonly Watchdog _watchdog = new();
    private readonly PeerNetwork _peers;

    /// <summary>Prepares the files of a node that owns its data directory.</summary>
    /// <exception cref="StartException">The environment is invalid.</exception>
    public NodeHost(NodeEnvironment node, HostNames names, EventLoop core)
    {
        (_core, _settings, _names, _health, Name) = (core, node.Settings, names, node.Health, node.Name);
        Placement = (NodeEnvironment.Get("MACHINE"), NodeEnvironment.Get("ZONE"));
        var host = names.GetHost(Name);
        Address = new(host, host, _settings.Port, _settings.BusPort, _settings.PeerTlsPort);
        _identity = new(Name, node.Secrets);
        _server = new(_settings, node.Secrets, NodeEnvironment.Get, ServerConfiguration.GetPath(Placement.Machine, Placement.Zone), Log);
        _orchestrator = new(_settings.Shape, NodeEnvironment.Get, node.Writer);
        var files = new DataDirectory(node.DataPath, Log);
        Files = files;
        var hints = _settings.ConnectsByName ? null : new AddressHints(files);
        _peers = new(_identity, AgentSettings.AgentPort, peer => Resolver.ResolveAsync(names.GetHost(peer)), hints);
    }

    public string Name { get; }

    public NodeAddress Address { get; private set; }

    public (string? Machine, string? Zone) Placement { get; }

    public TimeProvider Time => TimeProvider.System;

    public string BootId => Machine.BootId;

    public string? Password => _identity.Secrets.Password;

    public long? MemoryLimit => Machine.ReadMemoryLimit();

    public IDataDirectory Files { get; }

    /// <summary>Finds the node's address, and follows any later change.</summary>
    public async Task FindAddressAsync()
    {
        if (!_settings.ConnectsByName)
        {
            SetAddress(await OwnAddress.FindAsync(Address.Name, _names.PodAddresses) ?? IPAddress.Loopback);
            EventLoop.Detach(FollowAddressAsync());
        }
    }

    /// <summary>Starts to listen for other agents, and to watch the core.</summary>
    public void Start(IAgent agent)
    {
        _peers.Start(agent, new(Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any, AgentSettings.AgentPort));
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
            _health.Clear();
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

    public void StopServer(bool kill) => _server.Process.Stop(kill);

    public Task<IReadOnlyList<RespValue>?> SendAsync(IReadOnlyList<RedisCommand> commands, TimeSpan timeout) =>
        _server.Client.SendAsync(commands, timeout);

    public Task<IReadOnlyList<RespValue>?> SendAsync(RedisEndpoint server, IReadOnlyList<RedisCommand> commands, TimeSpan timeout) =>
        _core.RunAsync(() => _server.Client.SendAsync(Localize(server), commands, timeout));

    public Task<NodeStatus?> AskAsync(string node, Request request, TimeSpan timeout) => _peers.AskAsync(node, request, timeout);

    public string? ExplainFailure(string node) => _peers.ExplainFailure(node);

    public async Task<bool> IsServingAsync(string node) =>
        (await Task.WhenAll((await _peers.LocateAsync(node)).Select(_server.Client.ProbeAsync))).Contains(true);

    public TopologyShape? ReadShape() => _orchestrator.ReadShape();

    public Task<TimeSpan> ConfirmStopAsync() => _orchestrator.ConfirmStopAsync();

    public void ReportPrimary(string? node) => _orchestrator.ReportPrimary(node);

    public void ReportHealth(bool isAlive, string? problem)
    {
        _watchdog.Reset();
        if (_health.Report(isAlive, problem))
        {
            _orchestrator.RefreshPrimary();
        }
    }

    public void Log(string message) => Output.WriteLine($"{Name}: {message}");

    /// <summary>Uses loopback for this node's server, because its name needs DNS and can lead to another revision.</summary>
    private RedisEndpoint Localize(RedisEndpoint server) => server.Host == Address.Host ? new("127.0.0.1", server.Port) : server;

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
