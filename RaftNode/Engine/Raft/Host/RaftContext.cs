using Microsoft.Extensions.Logging;
using RedisTopologies.Shared;

namespace RaftNode.Raft.Host;

/// <summary>Holds the services that all components of a Raft node share. The services live as long as the server.</summary>
internal sealed record RaftContext(
    RaftHostSettings Settings, IStateMachine Data, IRaftEnvironment Environment, TimeProvider Time, ILogger Logger)
{
    private readonly LeaseClock _clock = new(Time);
    private readonly TimeSpan _start = new LeaseClock(Time).Now;

    /// <summary>Gets the current monotonic time. The clock keeps running while the machine is suspended, which leases require.</summary>
    public TimeSpan Now => _clock.Now - _start;
}
