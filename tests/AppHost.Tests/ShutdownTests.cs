using System.Net;
using System.Net.Sockets;
using TestServers;

namespace AppHost.Tests;

/// <summary>
/// Verifies that no processes or temporary directories remain, however the application is stopped. <see cref="RestartTests"/> runs the same
/// checks for Ctrl+C and SIGTERM.
/// </summary>
[Trait("Duration", "Long")]
public sealed class ShutdownTests
{
    /// <summary>
    /// The total number of servers: three for master-replica, six for Sentinel (including three sentinels), six for Cluster, three for
    /// Raft and one for the storefronts.
    /// </summary>
    private const int Servers = 19;

    [Theory]
    [InlineData(Signals.HangUp)]
    [NightlyData(Signals.Kill)]
    public async Task A_signal_stops_every_process_and_leaves_no_directories(int signal)
    {
        var foldersBefore = GetTempDirectories();
        await using var run = await AppHostProcess.StartAsync("--Topologies:Defaults:Runtime=Process");

        await AssertCleanShutdownAsync(run, signal, foldersBefore);
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task Closing_the_terminal_stops_every_process_and_leaves_no_directories()
    {
        var foldersBefore = GetTempDirectories();
        await using var run = AppHostProcess.BeginInTerminal("--Topologies:Defaults:Runtime=Process");
        await run.WaitForLineAsync(AppHostProcess.ReadyLine());

        await AssertCleanShutdownAsync(run, Signals.Kill, foldersBefore);
    }

    [Fact]
    public async Task A_signal_during_topology_formation_stops_the_application()
    {
        await using var run = AppHostProcess.Begin("--Topologies:Defaults:Runtime=Process");
        await Eventually.Is(() => CountServers(run) > 0, TimeSpan.FromSeconds(120));

        run.Signal(Signals.Interrupt);

        await run.WaitForExitAsync();
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task Killing_the_orchestrator_stops_the_servers_and_a_signal_stops_the_rest()
    {
        await using var run = await AppHostProcess.StartAsync("--Topologies:Defaults:Runtime=Process");
        Assert.Equal(Servers, CountServers(run));

        foreach (var (id, command) in run.GetRunningProcesses())
        {
            if (command.Contains("dcp start-apiserver", StringComparison.Ordinal)
                || command.Contains("dcp run-controllers", StringComparison.Ordinal))
            {
                Signals.Send(id, Signals.Kill);
            }
        }

        await Eventually.Is(() => CountServers(run) == 0, TimeSpan.FromSeconds(60));
        run.Signal(Signals.Interrupt);
        await run.WaitForExitAsync();
    }

    [Fact]
    public async Task A_port_conflict_is_reported_before_the_build()
    {
        using var dashboard = Listen();
        using var api = Listen();

        await using var first = AppHostProcess.Begin(GetPort(dashboard), FreePorts.Next());
        Assert.NotEqual(0, await first.WaitForExitAsync());
        Assert.Matches($@"\A.*\b{GetPort(dashboard)}\b.*ASPNETCORE_URLS", first.Output);

        await using var second = AppHostProcess.Begin(FreePorts.Next(), GetPort(api));
        Assert.NotEqual(0, await second.WaitForExitAsync());
        Assert.Matches($@"\A.*\b{GetPort(api)}\b.*--ApiPort", second.Output);
    }

    /// <summary>Stops the application with a signal and asserts that no processes or temporary directories remain.</summary>
    /// <param name="run">The running application.</param>
    /// <param name="signal">One of the <see cref="Signals"/>.</param>
    /// <param name="foldersBefore">The result of <see cref="GetTempDirectories"/> before the application was started.</param>
    internal static async Task AssertCleanShutdownAsync(AppHostProcess run, int signal, IEnumerable<string> foldersBefore)
    {
        Assert.Equal(Servers, CountServers(run));

        run.Signal(signal);

        var exitCode = await run.WaitForExitAsync();
        await Eventually.Is(() => !GetTempDirectories().Except(foldersBefore).Any(), TimeSpan.FromSeconds(30));
        if (signal != Signals.Kill)
        {
            Assert.Equal(0, exitCode);
            Assert.EndsWith("Shutting down\nStopped", run.Output, StringComparison.Ordinal);
        }
    }

    /// <summary>Returns the temporary directories that currently exist for any AppHost or orchestrator.</summary>
    internal static HashSet<string> GetTempDirectories() =>
        [.. Directory.EnumerateDirectories(
            Path.GetTempPath(), "redis-topologies-*-*"), .. Directory.EnumerateDirectories(Path.GetTempPath(), "aspire-dcp-*")];

    private static TcpListener Listen()
    {
        var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return listener;
    }

    private static int GetPort(TcpListener listener) => ((IPEndPoint)listener.LocalEndpoint).Port;

    internal static int CountServers(AppHostProcess run) => run.GetRunningProcesses().Values.Select(command => command.Split(' ')[0])
        .Count(program => program == "redis-server" || program.EndsWith("/RaftNode", StringComparison.Ordinal));
}
