using System.Net.Sockets;

namespace RaftNode.Network.Portable;

/// <summary>A socket that the runtime's select can wait for.</summary>
internal interface IPortablePollable : IPollable
{
    Socket Socket { get; }
}
