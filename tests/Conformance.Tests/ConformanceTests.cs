using RedisLib;
using RedisLib.Resp;

namespace Conformance.Tests;

/// <summary>Runs the case files against both RaftNode and the reference Redis server, and checks the replies.</summary>
public sealed class ConformanceTests(ServersUnderTest servers) : IClassFixture<ServersUnderTest>
{
    private static readonly RespVersion[] Versions = [RespVersion.Resp2, RespVersion.Resp3];

    public static TheoryData<string> Files { get; } = CaseFolder.GetFiles("Cases");

    public static TheoryData<string> ReferenceFiles { get; } = CaseFolder.GetReferenceFiles("Cases");

    [Theory]
    [MemberData(nameof(ReferenceFiles))]
    [Trait("Duration", "Long")]
    public async Task Redis_replies_match_the_case_file(string file)
    {
        var cases = CaseFile.Read(GetPath(file));
        await using var newer = NewerServer.Of(GetPath(file)) is { } server
            ? await server.StartAsync(ServersUnderTest.Notifications)
            : null;
        var reference = newer?.Endpoint ?? servers.Redis;
        if (CaseFolder.IsRecording(file))
        {
            await RecordAsync(cases, reference);
            CaseFile.Write(GetPath(file), cases);
        }

        AssertNone(await DifferencesAsync(cases, reference));
    }

    [Theory]
    [MemberData(nameof(Files))]
    public async Task RaftNode_replies_match_the_case_file(string file) =>
        AssertNone(await DifferencesAsync(CaseFile.Read(GetPath(file)), servers.RaftNode));

    private static string GetPath(string file) => CaseFolder.GetPath("Cases", file);

    private static void AssertNone(List<string> differences)
    {
        if (differences.Count > 0)
        {
            Assert.Fail($"{differences.Count} replies differ:\n{string.Join('\n', differences)}");
        }
    }

    private static async Task RecordAsync(IReadOnlyList<Case> cases, RedisEndpoint endpoint)
    {
        foreach (var version in Versions)
        {
            await RunCasesAsync(cases, endpoint, version, (_, step, reply) => step.SetReply(version, Normalize(step, reply)));
        }
    }

    private static async Task<List<string>> DifferencesAsync(IReadOnlyList<Case> cases, RedisEndpoint endpoint)
    {
        var differences = new List<string>();
        foreach (var version in Versions)
        {
            await RunCasesAsync(cases, endpoint, version, (@case, step, reply) =>
            {
                var (expected, actual) = (step.Expected(version), Normalize(step, reply));
                if (expected != actual)
                {
                    differences.Add($"{@case.Title} ({version})\n  {step.Text}\n  expected {expected}\n  actual   {actual}");
                }
            });
        }

        return differences;
    }

    private static async Task RunCasesAsync(
        IReadOnlyList<Case> cases, RedisEndpoint endpoint, RespVersion version, Action<Case, Step, string> onReply)
    {
        foreach (var @case in cases)
        {
            await using var connections = new CaseConnections(endpoint, version);
            await (await connections.GetAsync("")).ExecuteAsync("FLUSHALL\r\n"u8.ToArray());
            foreach (var step in @case.Steps)
            {
                if (await connections.ExecuteAsync(step) is { } reply)
                {
                    onReply(@case, step, reply.Length == 0 ? CaseFile.End : Notation.Format(reply));
                }
            }
        }
    }

    private static string Normalize(Step step, string reply) => step.IsUnordered ? Elements.Sorted(reply) : reply;
}
