using System.Net;
using System.Net.Sockets;
using System.Text;

namespace RedisTopologies.Testing.InProcess;

/// <summary>Owns a test server's temporary directory and reserved ports, which stay the same across restarts.</summary>
internal sealed class ServerResources : IDisposable
{
    private const string Prefix = "raftnode-";
    private const string SocketName = "socket";

    /// <summary>The maximum length of a Unix socket path on macOS, in bytes. Linux and Windows allow four more bytes.</summary>
    private const int MaxSocketPathBytes = 103;

    private readonly List<Socket> _reserved = [];
    private string? _socketDirectory;

    /// <summary>Gets the absolute path of the temporary directory, even if TMPDIR is a relative path.</summary>
    public string DirectoryPath { get; } = Directory.Exists(Path.GetTempPath())
        ? Path.GetFullPath(Directory.CreateTempSubdirectory(Prefix).FullName)
        : throw new InvalidOperationException($"The temporary directory {Path.GetTempPath()} doesn't exist. Create it, or change TMPDIR.");

    /// <summary>
    /// Returns a path for a Unix socket. Falls back to /tmp if the path under TMPDIR is too long or contains a connection string delimiter.
    /// </summary>
    public string ReserveSocketPath()
    {
        var path = Path.Combine(DirectoryPath, SocketName);
        if (OperatingSystem.IsWindows() || (Encoding.UTF8.GetByteCount(path) <= MaxSocketPathBytes && !path.AsSpan().ContainsAny(",=:")))
        {
            return path;
        }

        const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        _socketDirectory = Directory.CreateDirectory($"/tmp/{Prefix}{Guid.NewGuid():N}", OwnerOnly).FullName;
        return Path.Combine(_socketDirectory, SocketName);
    }

    /// <summary>Reserves a free loopback port chosen by the operating system.</summary>
    public int ReservePort()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        _reserved.Add(socket);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var port = ((IPEndPoint)socket.LocalEndPoint!).Port;

        // On Linux, the server can listen on the port while this socket stays bound, which reserves the port while the server is stopped.
        // Other systems reject the second bind, so release the port. They assign ports sequentially, so it is unlikely to be reused soon.
        if (!OperatingSystem.IsLinux())
        {
            socket.Dispose();
        }

        return port;
    }

    public void Dispose()
    {
        _reserved.ForEach(socket => socket.Dispose());
        foreach (var folder in new[] { DirectoryPath, _socketDirectory }.Where(Directory.Exists))
        {
            Directory.Delete(folder!, recursive: true);
        }
    }
}
