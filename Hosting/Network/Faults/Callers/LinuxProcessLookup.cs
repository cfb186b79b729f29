using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Network.Faults.Callers;

/// <summary>Finds the owner of a socket on Linux: netlink reports the socket's inode, and <c>/proc</c> lists each process's.</summary>
/// <remarks>Reading <c>/proc/net/tcp</c> instead would take milliseconds for each connection. See sock_diag(7) for the messages.</remarks>
[SupportedOSPlatform("linux")]
internal sealed partial class LinuxProcessLookup(TopologyPlan plan, ResourceNotificationService notifications)
    : ProcessLookup(plan, notifications)
{
    private const int NetlinkFamily = 16;
    private const int DatagramCloseOnExec = 2 | 0x80000;
    private const int SocketDiagnostics = 4;
    private const ushort QueryByFamily = 20;
    private const ushort RequestFlag = 1;
    private const int RequestBytes = 72;
    private const int MaxReplyBytes = 1024;
    private const int InodeOffset = 84;

    private readonly SharedListing<ILookup<string?, string>> _owners = new(processes => processes
        .SelectMany(ListOpenFiles, (process, file) => (Process: process, File: file))
        .ToLookup(one => one.File, one => one.Process));

    internal override async Task<string?> FindOwnerAsync(IReadOnlyCollection<string> candidates, IPEndPoint remote, IPEndPoint local) =>
        FindInode(remote, local) is > 0 and var inode
            ? (await _owners.GetAsync(candidates).ConfigureAwait(false))[$"socket:[{inode}]"].FirstOrDefault(candidates.Contains)
            : null;

    /// <summary>Lists the files that a process or a descendant has open. A server can be the child of an agent or a script.</summary>
    private static List<string?> ListOpenFiles(string process)
    {
        List<string?> files = [];
        try
        {
            files.AddRange(Directory.EnumerateFileSystemEntries($"/proc/{process}/fd").Select(ReadLink));
            files.AddRange(Directory.GetDirectories($"/proc/{process}/task").SelectMany(ListChildren).SelectMany(ListOpenFiles));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The process has exited.
        }

        return files;
    }

    /// <summary>Lists the processes that a thread has started.</summary>
    private static string[] ListChildren(string thread)
    {
        try
        {
            return File.ReadAllText($"{thread}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries);
        }
        catch (IOException)
        {
            // The thread has exited, or the kernel doesn't list children.
            return [];
        }
    }

    private static string? ReadLink(string path)
    {
        try
        {
            return new FileInfo(path).LinkTarget;
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>Returns the inode of the socket that is connected from one address to another, or 0 if it has been closed.</summary>
    private static uint FindInode(IPEndPoint source, IPEndPoint destination)
    {
        // The request is a struct nlmsghdr followed by a struct inet_diag_req_v2. Its states and cookie are all ones, which matches any.
        Span<byte> request = stackalloc byte[RequestBytes];
        MemoryMarshal.Write(request, RequestBytes);
        MemoryMarshal.Write(request[4..], QueryByFamily);
        MemoryMarshal.Write(request[6..], RequestFlag);
        request[16] = source.AddressFamily == AddressFamily.InterNetwork ? (byte)2 : (byte)10;
        request[17] = (byte)ProtocolType.Tcp;
        request[20..24].Fill(byte.MaxValue);
        BinaryPrimitives.WriteUInt16BigEndian(request[24..], (ushort)source.Port);
        BinaryPrimitives.WriteUInt16BigEndian(request[26..], (ushort)destination.Port);
        source.Address.TryWriteBytes(request[28..], out _);
        destination.Address.TryWriteBytes(request[44..], out _);
        request[64..].Fill(byte.MaxValue);

        var descriptor = OpenSocket(NetlinkFamily, DatagramCloseOnExec, SocketDiagnostics);
        using var handle = descriptor >= 0
            ? new SafeFileHandle(descriptor, ownsHandle: true)
            : throw new IOException($"A netlink socket can't be opened ({Marshal.GetLastPInvokeErrorMessage()}).");
        using var netlink = new FileStream(handle, FileAccess.ReadWrite, bufferSize: 0);
        netlink.Write(request);
        Span<byte> reply = stackalloc byte[MaxReplyBytes];
        return netlink.Read(reply) >= InodeOffset + sizeof(uint) && MemoryMarshal.Read<ushort>(reply[4..]) == QueryByFamily
            ? MemoryMarshal.Read<uint>(reply[InodeOffset..])
            : 0;
    }

    [LibraryImport("libc", EntryPoint = "socket", SetLastError = true)]
    private static partial int OpenSocket(int domain, int type, int protocol);
}
