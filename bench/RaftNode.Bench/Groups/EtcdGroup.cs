using System.Diagnostics;
using TestServers;

namespace RaftNode.Bench.Groups;

/// <summary>
/// Runs a local three-node etcd cluster (Debian's etcd-server) with default settings, in which every node fsyncs every write.
/// </summary>
internal sealed class EtcdGroup : IAsyncDisposable
{
    private const int Members = 3;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30);

    private readonly List<Process> _processes = [];
    private readonly List<TemporaryDirectory> _folders = [];

    private EtcdGroup(IReadOnlyList<int> clientPorts) => ClientPorts = clientPorts;

    /// <summary>Gets the client port of each etcd node.</summary>
    public IReadOnlyList<int> ClientPorts { get; }

    /// <summary>Gets the client port of the etcd leader.</summary>
    public int LeaderPort { get; private set; }

    /// <summary>Starts the etcd cluster, or returns <see langword="null"/> if etcd isn't installed.</summary>
    public static async Task<EtcdGroup?> StartAsync()
    {
        var clients = Enumerable.Range(0, Members).Select(_ => FreePorts.Next()).ToArray();
        var peers = Enumerable.Range(0, Members).Select(_ => FreePorts.Next()).ToArray();
        var group = new EtcdGroup(clients);
        try
        {
            var cluster = string.Join(',', peers.Select((port, i) => $"m{i}=http://127.0.0.1:{port}"));
            for (var i = 0; i < Members; i++)
            {
                group.Start(i, clients[i], peers[i], cluster);
            }

            await Eventually.Is(group.FindLeaderAsync, StartTimeout);
            return group;
        }
        catch (System.ComponentModel.Win32Exception)
        {
            await group.DisposeAsync();
            return null;
        }
        catch
        {
            await group.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
        {
            process.Kill();
            await process.WaitForExitAsync();
            process.Dispose();
        }

        _folders.ForEach(folder => folder.Dispose());
    }

    private void Start(int number, int clientPort, int peerPort, string cluster)
    {
        var folder = new TemporaryDirectory();
        _folders.Add(folder);
        string[] arguments =
        [
            "--name", $"m{number}", "--data-dir", folder.Path, "--log-level", "error",
            "--listen-client-urls", $"http://127.0.0.1:{clientPort}", "--advertise-client-urls", $"http://127.0.0.1:{clientPort}",
            "--listen-peer-urls", $"http://127.0.0.1:{peerPort}", "--initial-advertise-peer-urls", $"http://127.0.0.1:{peerPort}",
            "--initial-cluster", cluster,
        ];
        var process = Process.Start(new ProcessStartInfo(
            "etcd", arguments) { UseShellExecute = false, RedirectStandardError = true, RedirectStandardOutput = true })!;
        process.BeginErrorReadLine();
        process.BeginOutputReadLine();
        _processes.Add(process);
    }

    private async Task<bool> FindLeaderAsync()
    {
        foreach (var port in ClientPorts)
        {
            using var client = new EtcdClient(port);
            var (member, leader) = await client.StatusAsync();
            if (leader != 0 && member == leader)
            {
                LeaderPort = port;
                return true;
            }
        }

        return false;
    }
}
