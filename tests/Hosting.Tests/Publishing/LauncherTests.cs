using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using Hosting.Tests.Publishing.Environments;
using RedisTopologies.Hosting;
using RedisTopologies.Hosting.Planning.Agent;
using RedisTopologies.Hosting.Publishing.Azure;
using TestServers;

namespace Hosting.Tests.Publishing;

/// <summary>Runs published scripts with a stand-in for the .NET runtime. The suites run them with the agent.</summary>
public sealed class LauncherTests : IDisposable
{
    private const string Text = "\"it's $(touch x) `a` ${B} \\n é\u2028 @host@ '''\"";

    private readonly PublishedApp _application = new();

    private string Directory => _application.GetPath("agent");

    public void Dispose() => _application.Dispose();

    [Theory]
    [InlineData("\n", 0)]
    [InlineData("\r\n", 0)]
    [InlineData("\n", 7001)]
    public async Task The_agent_and_its_settings_are_unpacked_unchanged(string lineEnd, int partLength)
    {
        var script = (await PublishAsync()).Replace("\n", lineEnd, StringComparison.Ordinal);
        var code = partLength == 0 ? script.Length : script.IndexOf("\n#settings", StringComparison.Ordinal) + 3;
        var path = await WriteAsync("cache.sh", script[..code]);
        foreach (var (index, part) in script[code..].Chunk(Math.Max(partLength, 1)).Index())
        {
            await WriteAsync(NodeLauncher.GetPartFile("cache.sh", index), new string(part));
        }

        await WriteRuntimeAsync("echo \"$@\"");
        Assert.Equal($"{Directory}/NodeAgent.dll {Directory}\n", await Tool.RunAsync("sh", [path]));

        await AssertAgentAsync();
        var settings = JsonNode.Parse(await File.ReadAllTextAsync($"{Directory}/settings.json"))!;
        Assert.Equal($"logfile {Text}", (string?)settings["UserConfiguration"]![0]);
        Assert.Equal(script.Replace("\r", "", StringComparison.Ordinal), await File.ReadAllTextAsync($"{Directory}/script.sh"));
    }

    [Fact]
    public async Task A_compute_environment_starts_the_agent_without_its_parts_in_the_variables()
    {
        using var run = new PipelineRun();
        var environment = new StandInEnvironment("target");
        Assert.Empty(await run.RunAsync(
            "publish", builder => builder.AddResource(environment).ApplicationBuilder.AddRedisServer("cache").PublishAsContainer()));
        var node = environment.Workloads["cache-1"];
        var head = Relocate(Encoding.UTF8.GetString(Convert.FromBase64String(node.Variables["NODE_SCRIPT"])));
        node.Variables["NODE_SCRIPT"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(head));
        await WriteRuntimeAsync("echo \"${NODE_SCRIPT_1-unset}\"");

        var command = node.Arguments[1].Replace("/tmp/node.sh", _application.GetPath("node.sh"), StringComparison.Ordinal);
        var output = await Tool.RunAsync("env", [.. node.Variables.Select(one => $"{one.Key}={one.Value}"), "sh", "-c", command]);

        Assert.Equal("unset\n", output);
        await AssertAgentAsync();
    }

    [Fact]
    public async Task The_launcher_waits_for_the_runtime_forwards_a_stop_and_exits_with_the_code_of_the_agent()
    {
        var script = (await PublishAsync()).Replace("quiet_checks=50", "quiet_checks=1", StringComparison.Ordinal);
        var path = await WriteAsync("cache.sh", script);
        var start = new ProcessStartInfo("sh", [path]) { RedirectStandardOutput = true, UseShellExecute = false };
        using var launcher = Process.Start(start)!;
        try
        {
            Assert.Contains("0-node-runtime", await launcher.StandardOutput.ReadLineAsync(), StringComparison.Ordinal);
            await WriteRuntimeAsync("trap 'sleep 0.2; exit 7' TERM; sleep 0.2; echo started; while :; do sleep 0.05; done");
            Assert.Equal("started", await launcher.StandardOutput.ReadLineAsync());

            await Tool.RunAsync("sh", ["-c", $"kill {launcher.Id}"]);
            await launcher.WaitForExitAsync();
            Assert.Equal(7, launcher.ExitCode);
        }
        finally
        {
            launcher.Kill(entireProcessTree: true);
        }
    }

    [Theory]
    [InlineData(60, "")]
    [InlineData(-2, "ready\n")]
    [InlineData(null, "ready\n")]
    public async Task A_probe_asks_the_agent_only_if_it_has_no_current_result(int? seconds, string expected)
    {
        var path = await WriteAsync("cache.sh", await PublishAsync());
        await WriteRuntimeAsync("echo \"$3\"");
        await Tool.RunAsync("sh", [path]);
        if (seconds is not null)
        {
            await WriteAsync("agent/ready", $"{TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() + seconds}");
        }

        Assert.Equal(expected, await Tool.RunAsync("sh", [path, "ready"]));
    }

    [Fact]
    public async Task A_revision_that_restarts_runs_its_saved_script()
    {
        var script = (await PublishAsync()).Replace("/data/.revisions/", _application.GetPath("saved-"), StringComparison.Ordinal);
        await WriteAsync("saved-old.sh", "echo saved");

        Assert.Equal("saved\n", await Tool.RunAsync("env", ["CONTAINER_APP_REVISION=old", "sh", await WriteAsync("cache.sh", script)]));
    }

    /// <summary>If this test fails, the agent has outgrown the secrets of a container app.</summary>
    [Fact]
    public void The_agent_fills_a_constant_number_of_small_secrets()
    {
        var parts = NodeLauncher.WriteAgent(NodeApps.AgentParts);

        Assert.Equal(NodeApps.AgentParts, parts.Count);
        Assert.All(parts, part => Assert.InRange(part.Length, 1, 60_000));
    }

    private async Task AssertAgentAsync()
    {
        using var expected = new MemoryStream();
        await using var embedded = EmbeddedFile.Open("NodeAgent.dll");
        await embedded.CopyToAsync(expected);
        Assert.Equal(expected.ToArray(), await File.ReadAllBytesAsync($"{Directory}/NodeAgent.dll"));
        Assert.NotNull(JsonNode.Parse(await File.ReadAllTextAsync($"{Directory}/NodeAgent.runtimeconfig.json"))!["runtimeOptions"]);
    }

    private async Task<string> PublishAsync() => Relocate((await _application.PublishAsync(
        "compose", builder => builder.AddRedisServer("cache").WithRedisConfiguration("logfile", Text)))
        .Single(file => Path.GetFileName(file.Key) == "cache.sh").Value);

    private string Relocate(string script) => script
        .Replace("=/tmp/node-agent", $"={Directory}", StringComparison.Ordinal)
        .Replace("=/node-runtime/run", $"={_application.GetPath("run")}", StringComparison.Ordinal);

    /// <summary>Writes the file in another process. A descriptor in this one could leak to a child, and block the execution.</summary>
    private Task<string> WriteRuntimeAsync(string code) => Tool.RunAsync(
        "sh", ["-c", "cat >new && chmod +x new && mv new run"], _application.GetPath(""), $"#!/bin/sh\n{code}\n");

    private async Task<string> WriteAsync(string file, string text)
    {
        await File.WriteAllTextAsync(_application.GetPath(file), text);
        return _application.GetPath(file);
    }
}
