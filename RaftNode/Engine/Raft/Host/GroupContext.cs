using Microsoft.Extensions.Logging;
using RedisTopologies.Shared;

namespace RaftNode.Raft.Host;

/// <summary>The services that all parts of a member share. They last as long as the server.</summary>
internal sealed record GroupContext(
    GroupSettings Settings, IGroupData Data, IGroupEnvironment Environment, TimeProvider Time, ILogger Logger)
{
    private readonly LeaseClock _clock = new(Time);
    private readonly TimeSpan _start = new LeaseClock(Time).Now;

    /// <summary>The monotonic time, read anew at each use. It goes on while the machine sleeps, as leases need.</summary>
    public TimeSpan Now => _clock.Now - _start;
}
