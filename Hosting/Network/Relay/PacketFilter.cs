using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace RedisTopologies.Hosting.Network.Relay;

/// <summary>Makes a socket discard every incoming packet, so that even TCP keepalives go unanswered, as they do on a dead host.</summary>
internal static class PacketFilter
{
    private const int SocketLevel = 1;
    private const int AttachFilter = 26;

    /// <summary>The opcode of the classic BPF instruction that returns the number of bytes to keep. See socket(7).</summary>
    private const ushort Return = 6;

    /// <summary>Attaches the filter. Returns false if the operating system doesn't support it, or the socket is closed.</summary>
    public static unsafe bool TryDropAll(Socket socket)
    {
        if (!Platform.HasSocketFilters)
        {
            return false;
        }

        var instruction = new Instruction(Return, 0, 0, 0);
        var program = new Program(1, (nint)(&instruction));
        try
        {
            socket.SetRawSocketOption(SocketLevel, AttachFilter, MemoryMarshal.AsBytes(new ReadOnlySpan<Program>(in program)));
            return true;
        }
        catch (Exception failure) when (failure is SocketException or ObjectDisposedException)
        {
            return false;
        }
    }

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Instruction(ushort Code, byte JumpIfTrue, byte JumpIfFalse, uint Operand);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Program(ushort Length, nint Instructions);
}
