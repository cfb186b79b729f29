using Microsoft.Extensions.Logging;

namespace RaftNode.Consensus;

/// <summary>The services that all parts of a member share. They last as long as the server.</summary>
internal sealed record GroupContext(
    GroupSettings Settings, IGroupData Data, IGroupEnvironment Environment, TimeProvider Time, ILogger Logger)
{
    private readonly long _start = Time.GetTimestamp();

    /// <summary>The monotonic time, read anew at each use.</summary>
    public TimeSpan Now => Time.GetElapsedTime(_start);
}
