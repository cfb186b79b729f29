using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace RaftNode.Network.Linux;

/// <summary>
/// Represents <c>struct epoll_event</c>. The struct is packed only on x64, so the data field is at offset 4 on x64 and at offset 8
/// elsewhere.
/// </summary>
/// <remarks>The 16-byte buffer fits either layout. Use <see cref="Size"/> as the array stride.</remarks>
[StructLayout(LayoutKind.Sequential)]
[SupportedOSPlatform("linux")]
internal unsafe struct PollEvent
{
    private static readonly int DataOffset = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 4 : 8;

    /// <summary>The native size of the struct, which is the stride of the array filled by <c>epoll_wait</c>.</summary>
    public static readonly int Size = DataOffset + sizeof(long);

    private fixed byte _bytes[16];

    public int Events
    {
        get
        {
            fixed (byte* bytes = _bytes)
            {
                return *(int*)bytes;
            }
        }

        set
        {
            fixed (byte* bytes = _bytes)
            {
                *(int*)bytes = value;
            }
        }
    }

    public int Token
    {
        get
        {
            fixed (byte* bytes = _bytes)
            {
                return *(int*)(bytes + DataOffset);
            }
        }

        set
        {
            fixed (byte* bytes = _bytes)
            {
                *(long*)(bytes + DataOffset) = value;
            }
        }
    }
}
