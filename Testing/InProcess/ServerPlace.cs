using System.Net;
using System.Net.Sockets;
using System.Text;

namespace RedisTopologies.Testing.InProcess;

/// <summary>The temporary folder and the ports of a server, which it keeps through restarts.</summary>
internal sealed class ServerPlace : IDisposable
{
    private const string Prefix = "raftnode-";
    private const string SocketName = "socket";

    /// <summary>The longest path of a Unix socket on macOS. Linux and Windows allow four more bytes.</summary>
    private const int MaxSocketPathBytes = 103;

    private readonly List<Socket> _reserved = [];
    private string? _socketFolder;

    /// <summary>The full path of the folder, even if TMPDIR is relative.</summary>
    public string Folder { get; } = Directory.Exists(Path.GetTempPath())
        ? Path.GetFullPath(Directory.CreateTempSubdirectory(Prefix).FullName)
        : throw new InvalidOperationException($"The temporary directory {Path.GetTempPath()} doesn't exist. Create it, or change TMPDIR.");

    /// <summary>
    /// Returns a path for a Unix socket. It is in /tmp if TMPDIR is too long for a socket, or has a character that separates the parts of
    /// a connection string.
    /// </summary>
    public string ReserveSocketPath()
    {
        var path = Path.Combine(Folder, SocketName);
        if (OperatingSystem.IsWindows() || (Encoding.UTF8.GetByteCount(path) <= MaxSocketPathBytes && !path.AsSpan().ContainsAny(",=:")))
        {
            return path;
        }

        const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        _socketFolder = Directory.CreateDirectory($"/tmp/{Prefix}{Guid.NewGuid():N}", OwnerOnly).FullName;
        return Path.Combine(_socketFolder, SocketName);
    }

    /// <summary>Has the system choose a free port of the loopback address.</summary>
    public int ReservePort()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        _reserved.Add(socket);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var port = ((IPEndPoint)socket.LocalEndPoint!).Port;

        // Linux lets the server listen beside this socket, and chooses the port for no other socket while the server is stopped.
        // Other systems refuse the second socket. They choose ports in turn, so this one stays free for long.
        if (!OperatingSystem.IsLinux())
        {
            socket.Dispose();
        }

        return port;
    }

    public void Dispose()
    {
        _reserved.ForEach(socket => socket.Dispose());
        foreach (var folder in new[] { Folder, _socketFolder }.Where(Directory.Exists))
        {
            Directory.Delete(folder!, recursive: true);
        }
    }
}
