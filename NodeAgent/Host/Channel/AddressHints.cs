using System.Net;
using NodeAgent.Host.Storage;

namespace NodeAgent.Host.Channel;

/// <summary>Saves the peers' addresses, so that a restarted node finds them without DNS. Each line has a name and an address.</summary>
/// <remarks>A wrong hint is harmless, because the handshake verifies the peer's name.</remarks>
internal sealed class AddressHints
{
    private const string FileName = DataDirectory.HostPrefix + "peers-v1";

    private readonly Dictionary<string, IPAddress> _addresses = [];
    private readonly DataDirectory _files;

    public AddressHints(DataDirectory files)
    {
        _files = files;
        foreach (var line in files.ReadHint(FileName)?.Split('\n') ?? [])
        {
            if (line.Split(' ') is [var node, var text] && IPAddress.TryParse(text, out var address))
            {
                _addresses[node] = address;
            }
        }
    }

    public IPAddress? Get(string node) => _addresses.GetValueOrDefault(node);

    public void Set(string node, IPAddress address)
    {
        _addresses[node] = address;
        _files.SaveHint(FileName, string.Join('\n', _addresses.Select(hint => $"{hint.Key} {hint.Value}")));
    }
}
