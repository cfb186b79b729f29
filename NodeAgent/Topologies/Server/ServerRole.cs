using NodeAgent.Core.Nodes;
using RedisLib;

namespace NodeAgent.Topologies.Server;

/// <summary>Runs a standalone server.</summary>
internal sealed class ServerRole(Node node) : Role
{
    /// <summary>The interval between polls until the server has loaded its data, which its readiness waits for.</summary>
    private static readonly TimeSpan LoadingInterval = TimeSpan.FromMilliseconds(100);

    private static readonly RedisCommand Ping = RedisCommand.Create("PING");

    private readonly Persistence _persistence = new(node);
    private string? _problem = "the server is starting";

    public override string? Problem => _problem;

    public override Task<IReadOnlyList<string>> PrepareAsync() => _persistence.PrepareAsync(recorded: null);

    public override async Task RunAsync()
    {
        while (node.IsActive)
        {
            var changed = node.Changed.Next;
            await PollAsync();
            await node.Changed.WaitAsync(changed, node.HasLoaded ? Node.IdleInterval : LoadingInterval);
        }
    }

    private async Task PollAsync()
    {
        // PING fails while the server is loading, and while it rejects writes because it can't save them.
        if (await node.SendAsync(Ping) is not [var reply])
        {
            return;
        }

        var problem = reply.IsError ? reply.AsString() : null;
        node.HasLoaded |= !reply.IsError || reply.ErrorCode != "LOADING";
        if (node.HasLoaded && !await _persistence.ConvertAsync())
        {
            problem ??= "the server is converting its files to the configured format; if this persists, see its log";
        }

        if (problem != _problem)
        {
            _problem = problem;
            node.Changed.Raise();
        }
    }
}
