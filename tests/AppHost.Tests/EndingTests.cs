using System.Net;
using System.Net.Sockets;
using TestServers;

namespace AppHost.Tests;

/// <summary>
/// Verifies that no processes or temporary directories remain, however the application is stopped. <see cref="RestartTests"/> runs the same
/// checks for Ctrl+C and SIGTERM.
/// </summary>
[Trait("Duration", "Long")]
public sealed class EndingTests
{
    /// <summary>
    /// The total number of servers: three for master-replica, six for Sentinel (including three sentinels), six for Cluster and three for
    /// Raft.
    /// </summary>
    private const int Servers = 18;

    [Theory]
    [InlineData(Signals.HangUp)]
    [InlineData(Signals.Kill)]
    public async Task A_signal_ends_every_process_and_leaves_no_folder(int signal)
    {
        var foldersBefore = TemporaryFolders();
        await using var run = await AppHostProcess.StartAsync("--Topologies:Defaults:Runtime=Process");

        await EndAsync(run, signal, foldersBefore);
    }

    [Fact]
    public async Task A_terminal_that_is_closed_ends_every_process_and_leaves_no_folder()
    {
        var foldersBefore = TemporaryFolders();
        await using var run = AppHostProcess.BeginInTerminal("--Topologies:Defaults:Runtime=Process");
        await run.WaitForLineAsync(AppHostProcess.ReadyLine());

        await EndAsync(run, Signals.Kill, foldersBefore);
    }

    [Fact]
    public async Task A_signal_while_the_topologies_form_ends_it_too()
    {
        await using var run = AppHostProcess.Begin("--Topologies:Defaults:Runtime=Process");
        await Eventually.Is(() => ServersOf(run) > 0, TimeSpan.FromSeconds(120));

        run.Signal(Signals.Interrupt);

        await run.WaitForEndAsync();
    }

    [Fact]
    public async Task An_orchestrator_that_is_killed_takes_the_servers_with_it_and_a_signal_ends_the_rest()
    {
        await using var run = await AppHostProcess.StartAsync("--Topologies:Defaults:Runtime=Process");
        Assert.Equal(Servers, ServersOf(run));

        foreach (var (id, command) in run.LivingProcesses())
        {
            if (command.Contains("dcp start-apiserver", StringComparison.Ordinal) || command.Contains("dcp run-controllers", StringComparison.Ordinal))
            {
                Signals.Send(id, Signals.Kill);
            }
        }

        await Eventually.Is(() => ServersOf(run) == 0, TimeSpan.FromSeconds(60));
        run.Signal(Signals.Interrupt);
        await run.WaitForEndAsync();
    }

    [Fact]
    public async Task A_second_run_is_told_before_it_builds_who_has_its_ports()
    {
        using var dashboard = Listen();
        using var api = Listen();

        await using var first = AppHostProcess.Begin(PortOf(dashboard), FreePorts.Next());
        Assert.NotEqual(0, await first.WaitForEndAsync());
        Assert.StartsWith($"The dashboard's port {PortOf(dashboard)} is in use", first.Output, StringComparison.Ordinal);

        await using var second = AppHostProcess.Begin(FreePorts.Next(), PortOf(api));
        Assert.NotEqual(0, await second.WaitForEndAsync());
        Assert.StartsWith($"The API's port {PortOf(api)} is in use", second.Output, StringComparison.Ordinal);
    }

    /// <summary>Stops the application with a signal and asserts that no processes or temporary directories remain.</summary>
    /// <param name="run">The running application.</param>
    /// <param name="signal">One of the <see cref="Signals"/>.</param>
    /// <param name="foldersBefore">The result of <see cref="TemporaryFolders"/> before the application was started.</param>
    internal static async Task EndAsync(AppHostProcess run, int signal, IEnumerable<string> foldersBefore)
    {
        Assert.Equal(Servers, ServersOf(run));

        run.Signal(signal);

        var exitCode = await run.WaitForEndAsync();
        await Eventually.Is(() => !TemporaryFolders().Except(foldersBefore).Any(), TimeSpan.FromSeconds(30));
        if (signal != Signals.Kill)
        {
            Assert.Equal(0, exitCode);
            Assert.EndsWith("Shutting down\nStopped", run.Output, StringComparison.Ordinal);
        }
    }

    /// <summary>Returns the temporary directories that currently exist for any AppHost or orchestrator.</summary>
    internal static HashSet<string> TemporaryFolders() =>
        [.. Directory.EnumerateDirectories(Path.GetTempPath(), "redis-topologies-*-*"), .. Directory.EnumerateDirectories(Path.GetTempPath(), "aspire-dcp-*")];

    private static TcpListener Listen()
    {
        var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return listener;
    }

    private static int PortOf(TcpListener listener) => ((IPEndPoint)listener.LocalEndpoint).Port;

    private static int ServersOf(AppHostProcess run) => run.LivingProcesses().Values.Select(command => command.Split(' ')[0])
        .Count(program => program == "redis-server" || program.EndsWith("/RaftNode", StringComparison.Ordinal));
}
