using System.Diagnostics.CodeAnalysis;

namespace RedisTopologies.Hosting.Network.Faults;

/// <summary>Suspends automatic repair during faults and experiments, because a repair would change their outcome.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer or wait handle.")]
internal sealed class RepairSuspension
{
    private readonly Lock _gate = new();
    private CancellationTokenSource _suspended = new();
    private int _holders;

    /// <summary>Gets a token for a repair. It is canceled if repair is suspended now, or when it is suspended later.</summary>
    public CancellationToken Token => Volatile.Read(ref _suspended).Token;

    /// <summary>Cancels any running repair and prevents new ones until the returned object is disposed.</summary>
    public IDisposable Suspend()
    {
        lock (_gate)
        {
            _holders++;
            _ = _suspended.CancelAsync();
            return new Holder(this);
        }
    }

    private void Release()
    {
        lock (_gate)
        {
            _suspended = --_holders == 0 ? new() : _suspended;
        }
    }

    private sealed class Holder(RepairSuspension owner) : IDisposable
    {
        private RepairSuspension? _owner = owner;

        public void Dispose() => Interlocked.Exchange(ref _owner, null)?.Release();
    }
}
