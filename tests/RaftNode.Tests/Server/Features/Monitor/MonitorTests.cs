namespace RaftNode.Tests.Server.Features.Monitor;

public sealed class MonitorTests
{
    private const string Body = "redis.call('select',1) redis.call('get','k') error('x')";

    [Theory]
    [InlineData("EVAL")]
    [InlineData("EVAL_RO")]
    [InlineData("EVALSHA")]
    [InlineData("EVALSHA_RO")]
    [InlineData("FCALL")]
    [InlineData("FCALL_RO")]
    public void A_script_is_shown_before_its_commands_which_are_marked_lua(string command)
    {
        using var server = new InProcessServer();
        using var client = server.Connect();
        using var monitor = server.Connect();
        var hash = client.Execute($"SCRIPT LOAD \"{Body}\"").AsString();
        var function = $"function_name='f', callback=function() {Body} end, flags={{'no-writes'}}";
        client.Execute($"FUNCTION LOAD \"#!lua name=a\\nredis.register_function{{{function}}}\"");
        var script = command.Split('_')[0] switch { "EVAL" => Body, "EVALSHA" => hash, _ => "f" };
        monitor.Execute("MONITOR");

        client.Execute($"{command} \"{script}\" 0");
        client.Execute("PING");

        AssertShown(monitor, @"0 127\S+", command);
        AssertShown(monitor, "1 lua", "select");
        AssertShown(monitor, "1 lua", "get");
        AssertShown(monitor, @"0 127\S+", "PING");
    }

    [Theory]
    [InlineData("HELLO 2 AUTH default secret")]
    [InlineData("HELLO 4 AUTH default secret")]
    [InlineData("HELLO AUTH default secret")]
    [InlineData("HELLO 2 auth secret")]
    [InlineData("HELLO 2 SETNAME 'my app' AUTH default secret")]
    public void The_HELLO_password_is_redacted_even_if_the_request_is_rejected(string request)
    {
        using var server = new InProcessServer();
        using var client = server.Connect();
        using var monitor = server.Connect();
        client.Execute("CONFIG SET slowlog-log-slower-than 0");
        monitor.Execute("MONITOR");

        client.Execute(request);

        Assert.All([monitor.Receive().ToString(), client.Execute("SLOWLOG GET 1").ToString()], shown =>
        {
            Assert.Contains("(redacted)", shown, StringComparison.Ordinal);
            Assert.DoesNotContain("secret", shown, StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task A_follower_shows_forwarded_and_replicated_commands_and_counts_the_blocked_client()
    {
        await using var group = await InProcess.FormGroupAsync(2, "--raft.follower-proxy", "yes", "--raft.election-timeout", "2000");
        var leader = await group.LeaderAsync();
        var follower = group.Servers.First(server => server != leader);
        using var client = new TestConnection(follower.Endpoint.Port);
        using var atLeader = new TestConnection(leader.Endpoint.Port);
        using var monitor = new TestConnection(follower.Endpoint.Port);
        monitor.Execute("MONITOR");

        client.Send(Commands.CommandRunner.Words("BLPOP queue 0"));
        AssertShown(monitor, @"0 127\S+", "BLPOP");
        atLeader.Execute("SET k v");
        AssertShown(monitor, "0 raft:0", "SET");

        Assert.Contains("blocked_clients:1", monitor.Execute("INFO clients").AsString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_password_inside_RAFT_ONCE_is_redacted()
    {
        await using var group = await InProcess.FormGroupAsync(1, "--slowlog-log-slower-than", "0");
        var leader = await group.LeaderAsync();
        using var client = new TestConnection(leader.Endpoint.Port);
        using var monitor = new TestConnection(leader.Endpoint.Port);
        monitor.Execute("MONITOR");

        Assert.Equal("OK", client.Execute("RAFT.ONCE 1 1 0 config SET requirepass sesame").ToString());

        Assert.All([monitor.Receive().ToString(), client.Execute("SLOWLOG GET").ToString()], shown =>
        {
            Assert.Contains("RAFT.ONCE", shown, StringComparison.Ordinal);
            Assert.DoesNotContain("sesame", shown, StringComparison.Ordinal);
        });
    }

    private static void AssertShown(TestConnection monitor, string source, string command) =>
        Assert.Matches($@"^[\d.]+ \[{source}\] ""{command}""", monitor.Receive().AsString());
}
