using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using RaftNode.Commands;
using RaftNode.Server;
using RaftNode.Server.Configuration;
using TestServers;

namespace RaftNode.Tests.Server.Features.Acl;

public sealed class SameVerdictsTests
{
    private const int RequestsPerSeed = 60;

    /// <summary>A Lua script that runs a command and returns its error only if it is an ACL error.</summary>
    private const string Script =
        "local r = redis.pcall(unpack(ARGV)); local e = type(r) == 'table' and r.err; return e and (e:find('user') or e:find('ACL')) and e";

    private static readonly int Seeds = int.Parse(Environment.GetEnvironmentVariable("ACL_SEEDS") ?? "150");

    [Fact]
    public async Task Random_ACL_rules_and_requests_give_the_same_results_as_redis_server()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var server = new InProcessServer();
        using var theirs = new TestConnection(redis.Endpoint.Port);
        using var ours = server.Connect();
        var commands = CommonCommands(theirs, ours);
        var results = new HashSet<string>();
        for (var seed = 0; seed < Seeds; seed++)
        {
            var random = new RandomRequests(seed, [.. commands.Values]);
            var rules = random.Rules();
            var requests = Enumerable.Range(0, RequestsPerSeed).Select(_ => random.Request()).ToArray();
            var dataRequests = requests.Where(words => commands.GetValueOrDefault(words[0]) is { UsesData: true }).ToArray();
            string[][] dryRuns = [.. requests.Select(words => (string[])["ACL", "DRYRUN", "u", .. words])];
            string[][] steps =
            [
                ["FLUSHALL"], ["ACL", "SETUSER", "u", "reset", "on", "nopass"], ["ACL", "SETUSER", "u", .. rules],
                ["ACL", "SETUSER", "u", "(+multi +discard +eval)"], .. dryRuns, ["AUTH", "u", ""], ["MULTI"], .. dataRequests, ["DISCARD"],
                .. dataRequests.Select(words => (string[])["EVAL", Script, "0", .. words]), ["AUTH", "default", ""],
            ];

            foreach (var (step, expected, actual) in steps.Zip(Execute(theirs, steps), Execute(ours, steps)))
            {
                Assert.True(expected == actual, $"seed {seed}: {string.Join(' ', rules)}\n{string.Join(' ', step)}\n{expected}\n{actual}");
                results.Add(expected.Split(' ')[^1]);
            }

            // The ACL line that is stored in files and in the Raft log must define the same user on both servers.
            string[][] reread =
                [["ACL", "SETUSER", "u", "reset", .. ours.Execute("ACL LIST").AsArray()[1].AsString().Split(' ')[2..]], .. dryRuns];
            string[] before = ["OK", .. Execute(ours, dryRuns)];
            Assert.Equal(before, Execute(ours, reread));
            Assert.Equal(before, Execute(theirs, reread));
        }

        Assert.Superset(new HashSet<string> { "OK", "QUEUED", "command", "key", "channel", "subcommand", "arguments" }, results);
    }

    private static string[] Execute(TestConnection connection, string[][] requests) =>
        [.. connection.ExecuteAll([.. requests.Select(words => words.Select(Encoding.UTF8.GetBytes).ToArray())])
            .Select(reply => $"{reply}")];

    private static SortedDictionary<string, Command> CommonCommands(TestConnection theirs, TestConnection ours)
    {
        using var table = RedisServer.Create(ServerSetup.Read(CommandLine.Empty), TimeProvider.System, NullLogger.Instance);

        // MIGRATE would connect to a random host, and Redis 7.0 doesn't have the WITHSCORE option of ZRANK.
        var names = Names(theirs).Intersect(Names(ours)).Except(["migrate", "zrank", "zrevrank"]);
        var definitions = names.Select(name => table.Commands.FindByFullName(Encoding.ASCII.GetBytes(name))!);
        return new(definitions.ToDictionary(definition => definition.Name), StringComparer.Ordinal);

        static IEnumerable<string> Names(TestConnection server) => server.Execute("COMMAND LIST").AsArray().Select(name => name.AsString());
    }
}
