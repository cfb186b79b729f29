using RaftNode.Tests.Commands;
using TestServers;

namespace RaftNode.Tests.Server.Features.Acl;

public sealed class PermissionTests : IDisposable
{
    private readonly InProcessServer _server = new("user app on >s3cret +@all ~app:* ~s* &news", "slowlog-log-slower-than 0");
    private readonly TestConnection _admin;
    private readonly TestConnection _app;

    public PermissionTests() => (_admin, _app) = (_server.Connect(), _server.Connect().As("app"));

    [Theory]
    [InlineData("GET other")]
    [InlineData("GEORADIUS app:g 1 1 1 km STORE app:a STORE other")]
    [InlineData("GEORADIUSBYMEMBER app:g m 1 km STOREDIST app:a STOREDIST other")]
    [InlineData("XREADGROUP NOACK GROUP g streams streams other >")]
    [InlineData("SORT app:l STORE app:a STORE other")]
    [InlineData("MSETEX 2 app:a 1 other 2")]
    [InlineData("HEXPIRE other 1 FIELDS 1 f")]
    public void A_forbidden_key_is_denied_and_logged_in_any_argument_position(string request)
    {
        Assert.Equal(UserConnections.NoKeys, _app.Text(request));
        Assert.Matches("count, 1, reason, key, context, toplevel, object, other, username, app, .* user=app ", _admin.Text("ACL LOG"));
    }

    [Fact]
    public void A_function_runs_with_the_permissions_of_its_caller()
    {
        _admin.Do("FUNCTION LOAD \"#!lua name=l\\nredis.register_function('f', function(k, a) return redis.call('SET', a[1], 1) end)\"");

        Assert.Equal("OK", _app.Text("FCALL f 0 app:a"));
        Assert.StartsWith("ERR The user executing the script can't access", _app.Text("FCALL f 0 other"));
        Assert.Contains("context, lua", _admin.Text("ACL LOG"));
    }

    [Fact]
    public void EXEC_rechecks_the_permissions_of_queued_commands()
    {
        _app.Do("MULTI", "SET app:a 1", "INCR app:b");
        _admin.Do("ACL SETUSER app -set");

        Assert.Matches(@"^\[NOPERM ACLs rules changed .*, 1\]$", _app.Text("EXEC"));
    }

    [Fact]
    public void A_user_that_deletes_itself_has_no_permissions_for_the_rest_of_its_transaction()
    {
        _app.Do("MULTI", "ACL DELUSER app", "SET app:a 1");

        Assert.StartsWith("[1, NOPERM", _app.Text("EXEC"));
        Assert.Throws<IOException>(() => _app.Receive());
    }

    [Fact]
    public async Task A_blocked_command_fails_when_its_permission_is_revoked()
    {
        _app.Send(CommandRunner.Words("BLPOP app:l 0"));
        await Eventually.Is(() => _admin.Text("INFO clients").Contains("blocked_clients:1"));

        _admin.Do("ACL SETUSER app resetkeys", "RPUSH app:l x");

        Assert.Equal(UserConnections.NoKeys, _app.Receive().AsString());
        Assert.Equal("1", _admin.Text("LLEN app:l"));
    }

    [Theory]
    [InlineData("ACL SETUSER app resetchannels")]
    [InlineData("ACL DELUSER app")]
    [InlineData("CLIENT KILL USER app")]
    public void A_subscriber_is_disconnected_when_it_loses_access_or_its_user_is_killed(string request)
    {
        _app.Do("SUBSCRIBE news");
        _admin.Do(request);

        Assert.Equal("0", _admin.Text("PUBLISH news x"));
        Assert.Throws<IOException>(() => _app.Receive());
    }

    [Fact]
    public void Broadcast_invalidations_include_only_readable_keys()
    {
        _app.Do("HELLO 3", "CLIENT TRACKING ON BCAST");
        _admin.Do("SET other 1");
        _admin.Do("MSET other 2 app:a 1");

        Assert.Equal("[invalidate, [app:a]]", _app.Receive().ToString());
    }

    [Fact]
    public void Passwords_do_not_appear_in_replies_or_logs()
    {
        string[] requests =
        [
            "ACL SETUSER u >s3cret", "ACL SETUSER u <s3cret2", "ACL DRYRUN u AUTH s3cret", "AUTH u s3cret",
            "SLOWLOG GET -1", "ACL LOG", "ACL LIST",
        ];

        Assert.All(requests, request => Assert.DoesNotContain("s3cret", _admin.Text(request)));
    }

    [Fact]
    public void A_selector_that_would_not_round_trip_is_rejected() =>
        Assert.Contains("use [)]", _admin.Text("ACL SETUSER u \"(~a) +@all)\""));

    public void Dispose()
    {
        _admin.Dispose();
        _app.Dispose();
        _server.Dispose();
    }
}
