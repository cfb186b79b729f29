using System.Net;
using System.Net.Sockets;

namespace RaftNode.Network;

/// <summary>Resolves host names without blocking the event loop.</summary>
/// <param name="wake">Ends the wait of the event loop; called by other threads.</param>
internal sealed class NameResolver(Action wake) : IDisposable
{
    private readonly Lock _lock = new();
    private bool _isDisposed;
    private uint _attempts;

    /// <summary>Asks for the addresses of a host.</summary>
    /// <returns>The addresses: at once when the host is an address itself; else the event loop is woken once they are there.</returns>
    public Task<IPAddress[]> Resolve(string host)
    {
        if (IPAddress.TryParse(host, out var address))
        {
            return Task.FromResult<IPAddress[]>([address]);
        }

        var addresses = AskAsync(host);
        _ = addresses.ContinueWith(_ => Wake(), TaskScheduler.Default);
        return addresses;
    }

    /// <summary>Takes an address of a finished lookup. A host may have some that lead nowhere, so each call takes another.</summary>
    /// <exception cref="IOException">The name has no address.</exception>
    public IPAddress TakeAddress(Task<IPAddress[]> addresses) => addresses is { IsCompletedSuccessfully: true, Result: [_, ..] found }
        ? found[_attempts++ % found.Length]
        : throw new IOException(ProblemOf(addresses));

    /// <summary>Returns the reason why a lookup has failed.</summary>
    public static string ProblemOf(Task<IPAddress[]> addresses) => addresses.Exception?.InnerException switch
    {
        SocketException problem => $"its name has no address: {problem.Message}",
        { } problem => problem.Message,
        null => "its name has no address",
    };

    /// <summary>Stops waking the event loop.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
        }
    }

    /// <summary>Resolves a host name. An invalid name fails in the same way as a name without an address.</summary>
    private static async Task<IPAddress[]> AskAsync(string host) => await Dns.GetHostAddressesAsync(host);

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
