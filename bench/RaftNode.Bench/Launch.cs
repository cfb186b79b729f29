using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using TestServers;

namespace RaftNode.Bench;

/// <summary>Describes how to launch a server.</summary>
/// <param name="Name">The name shown in the results.</param>
/// <param name="Program">The executable to run.</param>
/// <param name="Arguments">The arguments that precede the server settings.</param>
internal sealed record Launch(string Name, string Program, params string[] Arguments)
{
    /// <summary>The maximum time to wait for a server to start.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(2);

    public static Launch Peer { get; } = new("redis-server", "redis-server");

    /// <summary>Gets the launch command for the RaftNode build that was compiled with this benchmark.</summary>
    public static Launch Built { get; } = new("RaftNode", "dotnet", "exec", Path.Combine(AppContext.BaseDirectory, "RaftNode.dll"));

    /// <summary>Starts the server, polls until it replies to <c>PING</c>, and then kills it.</summary>
    /// <param name="directory">The server's data directory.</param>
    /// <returns>The time from process start to the first <c>PONG</c>, in milliseconds.</returns>
    public async Task<double> TimeToPongAsync(string directory)
    {
        var port = FreePorts.Next();
        string[] settings = ["--port", port.ToString(CultureInfo.InvariantCulture), "--dir", directory, "--save", "", "--appendonly", "no"];
        var start = Stopwatch.GetTimestamp();
        using var process = Process.Start(new ProcessStartInfo(Program, [.. Arguments, .. settings])
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        try
        {
            while (!IsPong(port))
            {
                if (process.HasExited || Stopwatch.GetElapsedTime(start) > StartTimeout)
                {
                    throw new InvalidOperationException($"{Name} did not start.");
                }

                await Task.Delay(TimeSpan.FromMilliseconds(1));
            }

            return Stopwatch.GetElapsedTime(start).TotalMilliseconds;
        }
        finally
        {
            process.Kill();
            await process.WaitForExitAsync();
        }
    }

    private static bool IsPong(int port)
    {
        using var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            client.Connect("127.0.0.1", port);
            client.Send("PING\r\n"u8);
            Span<byte> reply = stackalloc byte[64];
            return reply[..client.Receive(reply)].StartsWith("+PONG"u8);
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
