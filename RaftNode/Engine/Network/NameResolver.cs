using System.Net;
using System.Net.Sockets;

namespace RaftNode.Network;

/// <summary>Resolves host names without blocking the event loop.</summary>
/// <param name="wake">A callback that wakes the event loop. It is invoked from other threads.</param>
internal sealed class NameResolver(Action wake) : IDisposable
{
    private readonly Lock _lock = new();
    private bool _isDisposed;
    private uint _attempts;

    /// <summary>Starts resolving a host name to its IP addresses.</summary>
    /// <returns>
    /// A task for the addresses. If the host is an IP address, the task is already complete. Otherwise, the event loop is woken when it
    /// completes.
    /// </returns>
    public Task<IPAddress[]> Resolve(string host)
    {
        if (IPAddress.TryParse(host, out var address))
        {
            return Task.FromResult<IPAddress[]>([address]);
        }

        var addresses = LookUpAsync(host);
        _ = addresses.ContinueWith(_ => Wake(), TaskScheduler.Default);
        return addresses;
    }

    /// <summary>
    /// Selects an address from a completed DNS lookup. Successive calls rotate through the addresses, because some may be unreachable.
    /// </summary>
    /// <exception cref="IOException">The lookup failed or returned no addresses.</exception>
    public IPAddress TakeAddress(Task<IPAddress[]> addresses) => addresses is { IsCompletedSuccessfully: true, Result: [_, ..] found }
        ? found[_attempts++ % found.Length]
        : throw new IOException(GetError(addresses));

    /// <summary>Returns the error message for a failed DNS lookup.</summary>
    public static string GetError(Task<IPAddress[]> addresses) => addresses.Exception?.InnerException switch
    {
        SocketException exception => $"the host name could not be resolved: {exception.Message}",
        { } exception => exception.Message,
        null => "the host name could not be resolved",
    };

    /// <summary>Prevents pending lookups from waking the event loop.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
        }
    }

    /// <summary>
    /// Resolves a host name. An invalid name faults the task, like any other failed lookup, instead of throwing synchronously.
    /// </summary>
    private static async Task<IPAddress[]> LookUpAsync(string host) => await Dns.GetHostAddressesAsync(host);

    private void Wake()
    {
        lock (_lock)
        {
            if (!_isDisposed)
            {
                wake();
            }
        }
    }
}
