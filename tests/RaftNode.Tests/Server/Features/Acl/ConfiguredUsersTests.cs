using System.Text;
using RaftNode.Server.Configuration;
using TestServers;

namespace RaftNode.Tests.Server.Features.Acl;

public sealed class ConfiguredUsersTests : IDisposable
{
    private const string HashOfSecret = "#2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b";

    private readonly TemporaryDirectory _folder = new();

    private string FilePath => Path.Combine(_folder.Path, "users.conf");

    [Theory]
    [InlineData("requirepass secret", "user default on nopass ~* &* +@all")]
    [InlineData("user default on >other ~* &* +@all", "requirepass secret")]
    [InlineData("requirepass other", "user default on >secret ~* &* +@all")]
    [InlineData("requirepass other", $"user default on {HashOfSecret} ~* &* +@all")]
    [InlineData("user default on >other ~* &* +@all", "user default on >secret ~* &* alldbs +@all")]
    [InlineData("requirepass other", "user default on >secret nopass ~* &* +@all")]
    public void The_default_user_accepts_only_the_effective_password(string first, string second)
    {
        using var server = new InProcessServer(first, second);
        using var client = server.Connect();

        Assert.StartsWith("NOAUTH", client.Text("PING"));
        Assert.StartsWith("WRONGPASS", client.Text("AUTH other"));
        client.Do("AUTH secret", "SET a 1");
    }

    [Theory]
    [InlineData("off nopass ~* +@all", "NOAUTH")]
    [InlineData("on nopass ~app:* +@all", "NOPERM")]
    [InlineData("on nopass ~* +@all -@dangerous", "NOPERM")]
    [InlineData($"on {HashOfSecret} ~* +@all", "NOAUTH")]
    public void The_default_user_can_be_restricted(string rules, string error)
    {
        using var server = new InProcessServer($"user default {rules}");
        using var client = server.Connect();

        Assert.StartsWith(error, client.Text("SORT a"));
    }

    [Theory]
    [InlineData("0", "user default on nopass ~* +@all")]
    [InlineData("0", "user default on allkeys allcommands")]
    [InlineData("NOAUTH", "user default on ~* +@all", "requirepass secret")]
    [InlineData("NOAUTH", "user default on resetpass ~* &* +@all")]
    [InlineData("NOAUTH", "user default on ~* &* +@all", "user app")]
    [InlineData("NOPERM", "user default on nopass ~* resetchannels +@all")]
    [InlineData("NOPERM", "user default on nopass ~* +@all", "acl-pubsub-default resetchannels")]
    [InlineData("NOPERM", "user default on nopass ~* +@all", "user app")]
    public void A_single_unrestricted_default_user_line_grants_all_permissions(string reply, params string[] lines)
    {
        using var server = new InProcessServer(lines);
        using var client = server.Connect();

        Assert.StartsWith(reply, client.Text("PUBLISH channel message"));
    }

    [Fact]
    public async Task A_locked_default_user_stays_locked_after_config_rewrite()
    {
        await File.WriteAllTextAsync(FilePath, "");
        await using var first = await RaftNodeProcess.StartAsync(FilePath);
        using var admin = new TestConnection(first.Endpoint.Port);
        admin.Do("ACL SETUSER default resetpass", "CONFIG REWRITE");

        using var second = new InProcessServer((await File.ReadAllLinesAsync(FilePath)).Where(line => line.Split(' ')[0] is "user"));
        using var client = second.Connect();

        Assert.StartsWith("NOAUTH", client.Text("PING"));
    }

    [Theory]
    [InlineData("utf-8", "\n")]
    [InlineData("utf-8", "\r")]
    [InlineData("utf-16", "\r\n")]
    public void An_ACL_file_is_loaded_and_saved_regardless_of_encoding(string encoding, string end)
    {
        File.WriteAllText(
            FilePath, $"# users{end}{end}USER app\tON  >s3cret ~é* +@ALL -migrate (+get ~b){end}", Encoding.GetEncoding(encoding));
        using var server = new InProcessServer($"aclfile {FilePath}");
        using var admin = server.Connect();

        admin.Do("ACL SAVE", "ACL DELUSER app", "ACL LOAD");

        Assert.EndsWith(" ~é* resetchannels +@all -migrate (~b resetchannels -@all +get)", File.ReadAllLines(FilePath)[0]);
        admin.As("app").Do("GET \"\\xc3\\xa9\"", "GET b");
    }

    [Theory]
    [InlineData("user b on s3cret", ":2: Syntax error")]
    [InlineData("user b >s3cret +gett", ":2: Error in applying operation '+gett'")]
    [InlineData("user b (+get >s3cret", ":2: Unmatched parenthesis")]
    [InlineData("requirepass s3cret", ":2: The line should start with user")]
    [InlineData("user a", ":2: Duplicate user 'a'")]
    public void An_invalid_ACL_line_is_reported_without_its_password_and_changes_nothing(string line, string expectedError)
    {
        File.WriteAllText(FilePath, "");
        using var server = new InProcessServer($"aclfile {FilePath}");
        using var admin = server.Connect();
        File.WriteAllLines(FilePath, ["user a", line]);

        string[] errors =
            [admin.Text("ACL LOAD"), Assert.Throws<ConfigurationException>(() => new InProcessServer($"aclfile {FilePath}")).Message];

        Assert.All(errors, error => Assert.Contains(expectedError, error));
        Assert.All(errors, error => Assert.DoesNotContain("s3cret", error));
        Assert.Equal("[default]", admin.Text("ACL USERS"));
    }

    [Fact]
    public async Task Config_rewrite_saves_the_current_users()
    {
        await File.WriteAllLinesAsync(FilePath, ["requirepass old", "user gone on nopass"]);
        await using var first = await RaftNodeProcess.StartAsync(FilePath);
        using var admin = new TestConnection(first.Endpoint.Port);
        admin.Do("AUTH old", "ACL DELUSER gone", "ACL SETUSER default nopass");
        admin.Do("ACL SETUSER \"o'a\" on >s3cret %RW~* ~a (+get ~b)", "CONFIG REWRITE");

        using var second = new InProcessServer(
            (await File.ReadAllLinesAsync(FilePath)).Where(line => line.Split(' ')[0] is "user" or "requirepass"));
        using var client = second.Connect();

        Assert.Equal(admin.Text("ACL LIST"), client.Text("ACL LIST"));
    }

    public void Dispose() => _folder.Dispose();
}
