using System.Buffers.Binary;
using System.Net;
using System.Runtime.Versioning;

namespace RaftNode.Network.Linux;

/// <summary>Reads the local and remote addresses of a connection from the Linux <c>struct sockaddr</c>.</summary>
[SupportedOSPlatform("linux")]
internal static unsafe class SocketName
{
    private const int FamilyInternet = 2;
    private const int FamilyInternet6 = 10;

    /// <summary>The size of the largest socket address, <c>struct sockaddr_un</c>.</summary>
    private const int MaxBytes = 110;

    public static string GetRemote(int descriptor, string? path) =>
        path is null ? Format(Read(descriptor, &LinuxCalls.PeerName)) : $"{path}:0";

    public static string GetLocal(int descriptor, string? path) =>
        path is null ? Format(Read(descriptor, &LinuxCalls.SocketName)) : $"{path}:0";

    public static bool IsLoopback(int descriptor) =>
        Read(descriptor, &LinuxCalls.PeerName) is { } address && IPAddress.IsLoopback(address.Address);

    public static int GetFamily(IPEndPoint endpoint) =>
        endpoint.AddressFamily == System.Net.Sockets.AddressFamily.InterNetworkV6 ? FamilyInternet6 : FamilyInternet;

    private static string Format(IPEndPoint? address) => address?.ToString() ?? INetworkSocket.UnknownAddress;

    private static IPEndPoint? Read(int descriptor, delegate*<int, byte*, int*, int> call)
    {
        var bytes = stackalloc byte[MaxBytes];
        var length = MaxBytes;
        if (call(descriptor, bytes, &length) < 0)
        {
            return null;
        }

        var port = BinaryPrimitives.ReadUInt16BigEndian(new ReadOnlySpan<byte>(bytes + 2, sizeof(ushort)));
        return *(ushort*)bytes switch
        {
            FamilyInternet => new IPEndPoint(new IPAddress(new ReadOnlySpan<byte>(bytes + 4, 4)), port),
            FamilyInternet6 => new IPEndPoint(new IPAddress(new ReadOnlySpan<byte>(bytes + 8, 16)), port),
            _ => null,
        };
    }
}
