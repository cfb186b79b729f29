using RaftNode.Acl;
using TestServers;

namespace RaftNode.Tests.Server.Features.Acl;

/// <summary>Tests the ACL rules of Redis 8.8 and Valkey 9.1.</summary>
public sealed class NewerRulesTests : IDisposable
{
    private const string NoDatabase = "NOPERM No permissions to access database";

    private readonly InProcessServer _server = new("user app on >s3cret ~* &* db=2,1 +@all");
    private readonly TestConnection _admin;
    private readonly TestConnection _app;

    public NewerRulesTests() => (_admin, _app) = (_server.Connect(), _server.Connect().As("app"));

    [Theory]
    [InlineData("~shop:* resetchannels -@all +@read +@write -hgetdel -vadd +@array")]
    [InlineData("~shop:* resetchannels -@all +@read +@write -@search -@json +ft.search +hotkeys|get +migrate|host")]
    [InlineData("~shop:* resetchannels db=0,3 -@all +@write +commandlog -delifeq (~x resetchannels resetdbs -@all +get)")]
    public void A_saved_file_loads_and_keeps_every_rule(string rules)
    {
        using var folder = new TemporaryDirectory();
        var (path, line) = (Path.Combine(folder.Path, "users.acl"), $"user shop on nopass sanitize-payload {rules}");
        File.WriteAllLines(path, ["user default on nopass sanitize-payload ~* &* alldbs +@all", line]);
        using var server = new InProcessServer($"aclfile {path}");
        using var client = server.Connect();

        client.Do("ACL SAVE", "AUTH shop any", "SET shop:a 1");

        Assert.Equal(line, File.ReadAllLines(path)[1]);
    }

    [Theory]
    [InlineData("-hgetdell")]
    [InlineData("-@jsn")]
    [InlineData("-config.set")]
    [InlineData("-migrate|host")]
    [InlineData("db=")]
    [InlineData("db=1,,2")]
    [InlineData("db=-1")]
    [InlineData("db=99999999999")]
    public void A_misspelled_rule_is_an_error(string rule) =>
        Assert.StartsWith($"ERR Error in ACL SETUSER modifier '{rule}'", _admin.Text($"ACL SETUSER app {rule}"));

    [Theory]
    [InlineData(0, "GET a")]
    [InlineData(0, "SCAN 0")]
    [InlineData(0, "FLUSHDB")]
    [InlineData(0, "WATCH a")]
    [InlineData(0, "EVAL \"return 1\" 0")]
    [InlineData(0, "MOVE a 1")]
    [InlineData(0, "COPY a b DB 1")]
    [InlineData(1, "SELECT 0")]
    [InlineData(1, "MOVE a 0")]
    [InlineData(1, "COPY a b DB 2 REPLACE DB 0")]
    [InlineData(1, "SWAPDB 1 0")]
    [InlineData(1, "SWAPDB 0 1")]
    [InlineData(1, "FLUSHALL")]
    public void A_request_that_uses_another_database_is_denied_and_logged(int selected, string request)
    {
        _app.Execute($"SELECT {selected}");
        _admin.Do("ACL LOG RESET");

        Assert.Equal(NoDatabase, _app.Text(request));
        Assert.Contains("reason, database", _admin.Text("ACL LOG"));
    }

    [Fact]
    public void Allowed_databases_and_commands_without_keys_work() => _app.Do(
        "PING", "PUBLISH a b", "SPUBLISH a b", "SWAPDB 1 2", "SELECT 1", "SET a 1", "COPY a db DB 2", "MOVE a 2", "FLUSHDB");

    [Fact]
    public void A_transaction_is_checked_in_the_database_that_it_selects()
    {
        _app.Do("MULTI", "SELECT 1", "SET a 1");
        Assert.Equal("[OK, OK]", _app.Text("EXEC"));

        _app.Do("MULTI", "GET a");
        _admin.Do("ACL SETUSER app db=2");
        Assert.EndsWith("no permission to access the database]", _app.Text("EXEC"));
    }

    [Fact]
    public void A_script_cannot_select_another_database()
    {
        _app.Do("SELECT 1");

        Assert.Contains("can't access this database", _app.Text("EVAL \"redis.call('SELECT', 0)\" 0"));
    }

    [Fact]
    public void Each_selector_has_its_own_databases()
    {
        _admin.Do("ACL SETUSER app (db=0 +get ~shared:*)");

        _app.Do("GET shared:a");
        Assert.Equal(UserConnections.NoKeys, _app.Text("GET other"));
        Assert.Matches("databases, db=1,2, selectors, .*databases, db=0", _admin.Text("ACL GETUSER app"));
    }

    [Fact]
    public void No_implemented_command_is_listed_as_absent() =>
        Assert.Empty(_admin.Execute("COMMAND LIST").AsArray().Select(name => name.AsString()).Intersect(UnsupportedCommands.Names));

    [Fact]
    public async Task A_group_accepts_a_rule_for_every_command_of_a_standalone_server()
    {
        var rules = _admin.Execute("COMMAND LIST").AsArray().Select(name => $"-{name.AsString()}");
        await using var group = await InProcess.FormGroupAsync(1);

        Assert.Equal("OK", await RaftGroupServers.SendForTextAsync(group.Servers[0], ["ACL", "SETUSER", "app", .. rules]));
    }

    public void Dispose()
    {
        _app.Dispose();
        _admin.Dispose();
        _server.Dispose();
    }
}
