using System.Diagnostics;
using NodeAgent.Host.Common;
using NodeAgent.Host.Platform;
using NodeAgent.Host.Storage;
using TestServers;

namespace NodeAgent.Tests.Host;

public sealed class FileTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Changes_to_the_volume_apply_in_order_and_a_failure_is_reported()
    {
        List<string> log = [];
        var files = new DataDirectory(_directory.Path, log.Add);

        var results = await Task.WhenAll(
            files.SaveAsync("a", "1"),
            files.SaveAsync("a", "2"),
            files.MoveAsync("a", "old/a"),
            files.MoveAsync("old", "removed/old"),
            files.SaveAsync("tree/b", "3"),
            files.DeleteAsync("tree"),
            files.MoveAsync("missing", "other"));

        Assert.DoesNotContain(false, results);
        Assert.False(await files.SaveAsync("removed/old/a/below-a-file", ""));
        Assert.Equal("2", files.Read("removed/old/a"));
        Assert.Null(files.Read("a"));
        Assert.Equal(["removed"], files.List(""));
        Assert.StartsWith("failed to write", Assert.Single(log));
    }

    [Fact]
    public async Task The_probes_report_what_the_agent_published()
    {
        var health = new HealthFiles(_directory.Path, new("Test writer"));
        Assert.Equal("the agent isn't running", HealthProbe.Check(_directory.Path, HealthProbe.Alive));

        _ = health.Report(isAlive: true, problem: null);
        await Eventually.Is(() => long.Parse(File.ReadAllText(GetPath("ready"))) > TimeProvider.System.GetUtcNow().ToUnixTimeSeconds());
        _ = health.Report(isAlive: true, "loading");

        await Eventually.Is(() => !File.Exists(GetPath("ready")) && File.Exists(GetPath("alive")));
        Assert.Equal("loading", HealthProbe.Check(_directory.Path, HealthProbe.Ready));
        Assert.Null(HealthProbe.Check(_directory.Path, HealthProbe.Alive));
    }

    [Fact]
    public async Task A_probe_kills_a_frozen_agent_but_not_a_process_that_reuses_its_id()
    {
        using var agent = Process.Start(new ProcessStartInfo("sleep", "30") { UseShellExecute = false })!;
        var longAgo = Environment.TickCount64 - 60_000;

        await File.WriteAllTextAsync(GetPath(HealthProbe.FileName), $"{agent.Id} 1 {longAgo} 1\n");
        Assert.Equal("the agent isn't running", HealthProbe.Check(_directory.Path, HealthProbe.Alive));
        Assert.False(agent.HasExited);

        await File.WriteAllTextAsync(GetPath(HealthProbe.FileName), $"{agent.Id} {HealthProbe.GetStartTime(agent.Id)} {longAgo} 1\n");
        Assert.Contains("killed", HealthProbe.Check(_directory.Path, HealthProbe.Alive));
        await Eventually.Is(() => agent.HasExited);
    }

    [Fact]
    public void A_new_revision_waits_for_the_directory_and_asks_for_it_only_once()
    {
        Revisions old = new(_directory.Path, "old"), next = new(_directory.Path, "next");
        File.WriteAllText(GetPath("script.sh"), "old script");
        old.Register(GetPath("script.sh"));
        Assert.True(old.TryOwn());
        Assert.Equal(Succession.None, old.Check());

        File.WriteAllText(GetPath("script.sh"), "new script");
        next.Register(GetPath("script.sh"));
        old.Register(GetPath("script.sh"));

        Assert.False(next.TryOwn());
        Assert.Equal(Succession.Requested, old.Check());
        Assert.Equal("old script", File.ReadAllText(GetPath(".revisions/old.sh")));
        File.WriteAllText(GetPath(".revisions/next.started"), "");
        Assert.Equal(Succession.None, old.Check());
        File.WriteAllText(old.OverrideFile, "");
        Assert.Equal(Succession.Forced, old.Check());
    }

    [Fact]
    public async Task A_stopping_node_waits_for_its_sidecar_and_has_no_time_if_its_group_is_stopped()
    {
        var pod = new PodFiles(_directory.Path);
        var platform = new Orchestrator(null, name => name == "AGENT_DIRECTORY" ? _directory.Path : null, new("Test writer"));

        var confirmed = platform.ConfirmStopAsync();
        await Eventually.Is(() => File.Exists(pod.Heartbeat));
        Assert.False(confirmed.IsCompleted);
        Assert.True(SmallFile.TryWriteLine(pod.Shape, "3 5 0") && SmallFile.TryWriteLine(pod.Terminating, ""));

        Assert.True(await confirmed > TimeSpan.FromDays(1));
        Assert.Equal(new(3, 5, 0), platform.ReadShape());
        Assert.True(SmallFile.TryWriteLine(pod.Stopped, ""));
        Assert.Equal(TimeSpan.Zero, await platform.ConfirmStopAsync());
        platform.ReportExit();
        Assert.Equal("0", SmallFile.TryRead(pod.Heartbeat));
    }

    private string GetPath(string name) => Path.Combine(_directory.Path, name);
}
