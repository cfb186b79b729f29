using System.Diagnostics;
using RedisLib.Administration.Migration;

namespace RedisLib.Migrating;

/// <summary>Tracks what a migrating connection has observed since it found that its servers were retired.</summary>
internal sealed class Retirement(ServerState side)
{
    /// <summary>
    /// The delay before reads are sent to the retired side. It exceeds a normal switchover (400 ms by default), so reads stay ordered with
    /// writes.
    /// </summary>
    private static readonly TimeSpan ReadDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>The maximum gap between consecutive observations. During a longer gap, the retired side could have been writable.</summary>
    private static readonly TimeSpan MaxGap = TimeSpan.FromSeconds(1);

    private readonly Stopwatch _age = Stopwatch.StartNew();
    private readonly Stopwatch _interrupted = new();
    private TimeSpan _observedAt;

    /// <summary>Gets the server state from when the side was first seen to be retired.</summary>
    public ServerState Side => side;

    /// <summary>Gets whether the other side has been seen replicating from the retired side.</summary>
    public bool WasFollowed { get; private set; }

    public bool IsLossLogged { get; set; }

    public bool MayRead => WasFollowed && _age.Elapsed >= ReadDelay;

    /// <summary>
    /// Records that the switchover is still interrupted. Returns true each time it has been interrupted long enough to attempt recovery.
    /// </summary>
    public bool ObserveInterrupted()
    {
        var isDue = _interrupted.Elapsed >= SwitchRecovery.ApplicationDelay;
        var isContinuous = WasFollowed && _age.Elapsed - _observedAt < MaxGap;
        if (isDue || !isContinuous)
        {
            _interrupted.Restart();
        }

        (WasFollowed, _observedAt) = (true, _age.Elapsed);
        return isDue && isContinuous;
    }
}
