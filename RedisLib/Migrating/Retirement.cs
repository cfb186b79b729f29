using System.Diagnostics;
using RedisLib.Administration.Migration;

namespace RedisLib.Migrating;

/// <summary>The observations of a connection since it found its side retired.</summary>
internal sealed class Retirement(ServerState side)
{
    /// <summary>Reads wait this long, so that they keep their order with writes during an ordinary switch (400 ms at most).</summary>
    private static readonly TimeSpan ReadDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>After a longer gap between two observations, the side may have been writable in between.</summary>
    private static readonly TimeSpan MaxGap = TimeSpan.FromSeconds(1);

    private readonly Stopwatch _age = Stopwatch.StartNew();
    private readonly Stopwatch _interrupted = new();
    private TimeSpan _observedAt;

    /// <summary>The first state in which the side was retired.</summary>
    public ServerState Side => side;

    /// <summary>Whether the other side was seen as a replica of the retired one.</summary>
    public bool WasFollowed { get; private set; }

    public bool IsLossLogged { get; set; }

    public bool MayRead => WasFollowed && _age.Elapsed >= ReadDelay;

    /// <summary>Records that the switch is still interrupted. Returns true each time that it has been so for long enough.</summary>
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
