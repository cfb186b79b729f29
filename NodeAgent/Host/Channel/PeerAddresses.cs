using System.Net;
using NodeAgent.Host.Common;

namespace NodeAgent.Host.Channel;

/// <summary>Holds the addresses at which one node may be. It keeps a confirmed address despite DNS, whose answers can be stale.</summary>
/// <param name="confirmed">The address that the node had when this agent last ran, or null.</param>
/// <param name="resolve">Looks up the node's name.</param>
/// <param name="onConfirmed">Receives each new confirmed address.</param>
internal sealed class PeerAddresses(IPAddress? confirmed, Func<Task<IPAddress[]>> resolve, Action<IPAddress> onConfirmed)
{
    /// <summary>The maximum number of concurrent lookups. The second one finds a node that appears while the first one hangs.</summary>
    private const int MaxLookups = 2;

    /// <summary>The minimum time between lookups.</summary>
    private static readonly TimeSpan LookupInterval = TimeSpan.FromMilliseconds(350);

    private IPAddress? _confirmed = confirmed;
    private IPAddress[] _resolved = [];
    private Deadline _nextLookup = new(TimeSpan.Zero);
    private int _lookups;

    public IReadOnlyList<IPAddress> Candidates =>
        _confirmed is null || _resolved.Contains(_confirmed) ? _resolved : [_confirmed, .. _resolved];

    /// <summary>Records an address that the node has reported, or at which it was authenticated.</summary>
    public void Confirm(IPAddress? address)
    {
        if (address?.Equals(_confirmed) == false)
        {
            _confirmed = address;
            _resolved = [];
            onConfirmed(address);
        }
    }

    /// <summary>Looks up the node's name, unless that happened recently. Returns whether it found a new address.</summary>
    public async Task<bool> RefreshAsync()
    {
        if (_lookups == MaxLookups || !_nextLookup.HasPassed)
        {
            return false;
        }

        _nextLookup = new(LookupInterval);
        _lookups++;
        var found = await resolve();
        _lookups--;
        var isNew = found.Except(Candidates).Any();
        _resolved = found.Length > 0 ? found : _resolved;
        return isNew;
    }
}
