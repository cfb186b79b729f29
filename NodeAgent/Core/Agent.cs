using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;

namespace NodeAgent.Core;

/// <summary>Runs the loops of a node, and routes the host's events to them.</summary>
internal sealed class Agent : IAgent
{
    private readonly Node _node;
    private readonly BackgroundTasks _tasks = new();
    private readonly Membership _membership;
    private readonly Passwords _passwords;
    private readonly ServerRunner _server;
    private readonly Lifecycle _lifecycle;
    private readonly Health _health;
    private readonly Resizer _resizer;
    private readonly OperatorCommands _commands;
    private readonly UpdateTurn _turn;

    public Agent(INodeHost host, AgentSettings settings, Func<Node, Role> createRole)
    {
        _node = new(host, settings);
        _membership = new(_node);
        _server = new(_node, _membership, _tasks);
        _passwords = new(_node, _server);
        _lifecycle = new(_node, _membership, _passwords, _server, createRole);
        _health = new(_node, _server);
        _resizer = new(_node, _membership, _server);
        _commands = new(_node, _server, _resizer, _tasks);
        _turn = new(_node, _server);
    }

    public async Task<int> RunAsync()
    {
        try
        {
            _passwords.Load();
            _tasks.Add(_membership.FollowAsync());
            _tasks.Add(_health.RunAsync());
            _tasks.Add(_resizer.RunAsync());
            _tasks.Add(_passwords.RunAsync());
            _tasks.Add(new AddressAnnouncer(_node, _server).RunAsync());
            return await _tasks.WaitAsync(_lifecycle.RunAsync());
        }
        finally
        {
            _node.HasEnded = true;
            _node.Changed.Raise();
        }
    }

    public void Stop() => _tasks.Add(_lifecycle.StopAsync());

    public async Task<NodeStatus> HandleAsync(Request request)
    {
        var reply = ReplyAsync(request);
        _tasks.Add(reply);
        return await reply;
    }

    public void OnDisconnected(string node) => _server.Role?.OnDisconnected(node);

    /// <summary>Makes one attempt to take this node's turn in an update, and returns whether the node can stop now.</summary>
    public Task<bool> GiveWayAsync() => _turn.TakeAsync();

    /// <summary>Gives up the turn that <see cref="GiveWayAsync"/> took, because the node won't stop after all.</summary>
    public void KeepServing() => _turn.Release();

    private async Task<NodeStatus> ReplyAsync(Request request)
    {
        _passwords.Learn(request.PasswordChange);
        if (TopologyShape.Parse(request.Shape) is { } shape)
        {
            _node.EarlierCopy = request.EarlierCopy;
            _membership.Request(shape);
        }

        var result = request.Kind == RequestKind.Command ? await _commands.RunAsync(request.Command ?? []) : null;
        var status = new NodeStatus(_node.Name, _node.Host.Address)
        {
            IsReady = _health.Problem is null,
            Problem = _health.Problem,
            IsStopping = _node.IsStopping,
            IsGivingWay = _turn.IsTaken,
            PasswordHash = _passwords.Hash,
            PreviousPasswordHash = _passwords.PreviousHash,
            Machine = _node.Host.Placement.Machine,
            Zone = _node.Host.Placement.Zone,
            Resize = request.Shape is null ? null : _resizer.Check(request.Shape),
            Result = result,
        };
        return result is null && _server.Role is { } role ? await role.HandleAsync(request, status) : status;
    }
}
