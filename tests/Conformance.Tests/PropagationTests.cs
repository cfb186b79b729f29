using RedisLib.Resp;
using TestServers;

namespace Conformance.Tests;

/// <summary>
/// Verifies that RaftNode propagates the same commands to the AOF as redis-server, so that replicas behave the same with either server.
/// </summary>
public sealed class PropagationTests(LoggingServers servers) : IClassFixture<LoggingServers>
{
    public static TheoryData<string> Files { get; } = CaseFolder.GetFiles("Propagation");

    public static TheoryData<string> ReferenceFiles { get; } = CaseFolder.GetReferenceFiles("Propagation");

    [Theory]
    [MemberData(nameof(ReferenceFiles))]
    public async Task The_Redis_AOF_matches_the_case_file(string file)
    {
        var path = CaseFolder.GetPath("Propagation", file);
        var cases = CaseFile.Read(path);
        using var folder = new TemporaryDirectory();
        await using var newer = NewerServer.Of(path) is { } server ? await server.StartAsync(LoggingServers.Configuration(folder)) : null;
        var reference = newer is null ? servers.Redis : new LoggingServer(newer.Endpoint, LoggingServers.OpenLog(folder));
        if (CaseFolder.IsRecording(file))
        {
            await RunCasesAsync(cases, reference, (_, step, text) => step.SetReply(text));
            CaseFile.Write(path, cases);
        }

        await AssertAsync(cases, reference);
    }

    [Theory]
    [MemberData(nameof(Files))]
    public Task The_RaftNode_AOF_matches_the_case_file(string file) =>
        AssertAsync(CaseFile.Read(CaseFolder.GetPath("Propagation", file)), servers.RaftNode);

    private static async Task AssertAsync(IReadOnlyList<Case> cases, LoggingServer server)
    {
        var differences = new List<string>();
        await RunCasesAsync(cases, server, (@case, step, text) =>
        {
            if (step.Expected(RespVersion.Resp2) != text)
            {
                differences.Add($"{@case.Title}\n  {step.Text}\n  expected {step.Expected(RespVersion.Resp2)}\n  wrote    {text}");
            }
        });
        if (differences.Count > 0)
        {
            Assert.Fail($"{differences.Count} requests were propagated differently:\n{string.Join('\n', differences)}");
        }
    }

    private static async Task RunCasesAsync(IReadOnlyList<Case> cases, LoggingServer server, Action<Case, Step, string> onStep)
    {
        foreach (var @case in cases)
        {
            await using var connections = new CaseConnections(server.Endpoint, RespVersion.Resp2);
            await (await connections.GetAsync("")).ExecuteAsync("FLUSHALL\r\n"u8.ToArray());
            _ = server.Log.ReadNew(sentAt: 0);
            foreach (var step in @case.Steps)
            {
                var sentAt = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
                if (await connections.ExecuteAsync(step) is not null)
                {
                    onStep(@case, step, server.Log.ReadNew(sentAt));
                }
            }
        }
    }
}
