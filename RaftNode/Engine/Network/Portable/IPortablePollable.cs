using System.Net.Sockets;

namespace RaftNode.Network.Portable;

/// <summary>Represents a pollable object backed by a .NET socket, which can be passed to <c>Socket.Select</c>.</summary>
internal interface IPortablePollable : IPollable
{
    Socket Socket { get; }
}
