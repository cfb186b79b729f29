using System.Text.Json.Nodes;
using TestServers;

namespace AppHost.Tests;

/// <summary>Verifies that persistent data survives a restart of the whole application.</summary>
[Trait("Duration", "Long")]
public sealed class RestartTests : IDisposable
{
    private static readonly string[] Modes = ["master-replica", "sentinel", "cluster", "raft"];

    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("kept-data-");

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task All_topologies_restore_their_persistent_data_after_a_restart()
    {
        var foldersBefore = ShutdownTests.GetTempDirectories();
        await using (var first = await AppHostProcess.StartAsync(Arguments()))
        {
            using var api = first.CreateApiClient();
            foreach (var mode in Modes)
            {
                using var written = await api.PostAsJsonAsync($"{mode}/cache", new { key = "kept", value = $"by {mode}" });
                written.EnsureSuccessStatusCode();
            }

            first.DataDirectory = _data.FullName;
            await ShutdownTests.AssertCleanShutdownAsync(first, Signals.Terminate, foldersBefore);
        }

        await using var second = await AppHostProcess.StartAsync(Arguments());

        using var again = second.CreateApiClient();
        foreach (var mode in Modes)
        {
            var response = JsonNode.Parse(await again.GetStringAsync($"{mode}/cache?key=kept"))!;
            Assert.Equal($"by {mode}", (string?)response["value"]);
        }

        second.DataDirectory = _data.FullName;
        await ShutdownTests.AssertCleanShutdownAsync(second, Signals.Interrupt, foldersBefore);
    }

    public void Dispose() => _data.Delete(recursive: true);

    private string[] Arguments() =>
    [
        "--Topologies:Defaults:Runtime=Process",
        "--Topologies:Defaults:Password=kept-too",
        .. Modes.Select(mode => $"--Topologies:{mode}:DataDirectory={Path.Combine(_data.FullName, mode)}"),
    ];
}
