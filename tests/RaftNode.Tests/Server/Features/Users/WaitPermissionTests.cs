using RaftNode.Tests.Backups;
using TestServers;

namespace RaftNode.Tests.Server.Features.Users;

/// <summary>WAIT is in <c>@blocking</c>, as in Redis 8.8 and Valkey 9.1. The log names the users that lose it as a result.</summary>
public sealed class WaitPermissionTests : IDisposable
{
    private const string WaitInScript = "EVAL \"redis.call('SET', 'key', 1) return redis.call('WAIT', 1, 0)\" 0";

    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("+@all -@blocking", false, true)]
    [InlineData("+@connection -@blocking", false, true)]
    [InlineData("+@all -@blocking -wait", false, false)]
    [InlineData("+@read -@blocking", false, false)]
    [InlineData("+@all -@blocking +wait", true, false)]
    [InlineData("+@all -@blocking (+@connection)", true, false)]
    [InlineData("+@blocking", true, false)]
    public void The_rules_of_a_file_decide_as_in_Redis_8(string rules, bool isAllowed, bool warns)
    {
        var path = Path.Combine(_folder.Path, "users.acl");
        File.WriteAllText(path, $"user app on >s3cret {rules}");
        using var logs = new RecordedLogs();
        using var server = new InProcessServer(logs.CreateLogger("server"), [$"aclfile {path}"]);
        using var app = server.Connect().As("app");

        Assert.StartsWith(isAllowed ? "0" : "NOPERM", app.Text("WAIT 0 0"));
        Assert.Equal(warns, HasWarning(logs));
    }

    [Fact]
    public async Task A_restarted_node_warns_about_a_user_that_its_group_has_stored()
    {
        using (var before = await SoleMember.StartAsync(_folder.Path, []))
        {
            before.Do("ACL SETUSER app on >s3cret +@all -@blocking");
        }

        using var member = await SoleMember.StartAsync(_folder.Path, []);

        Assert.Contains("no permissions", member.Ask("ACL DRYRUN app WAIT 0 0"));
        Assert.True(HasWarning(member.Logs));
    }

    [Fact]
    public async Task WAIT_in_a_script_returns_without_blocking()
    {
        using var server = new InProcessServer();
        using var client = server.Connect();
        using var member = await SoleMember.StartAsync(_folder.Path, []);

        Assert.Equal(("0", "0"), (client.Text(WaitInScript), member.Ask(WaitInScript)));
    }

    private static bool HasWarning(RecordedLogs logs) => logs.Entries.Any(line => line.Text.Contains("WAIT to 1 user(s), including app."));
}
