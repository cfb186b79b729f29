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
        var hash = client.Ask($"SCRIPT LOAD \"{Body}\"").AsString();
        var function = $"function_name='f', callback=function() {Body} end, flags={{'no-writes'}}";
        client.Ask($"FUNCTION LOAD \"#!lua name=a\\nredis.register_function{{{function}}}\"");
        var script = command.Split('_')[0] switch { "EVAL" => Body, "EVALSHA" => hash, _ => "f" };
        monitor.Ask("MONITOR");

        client.Ask($"{command} \"{script}\" 0");
        client.Ask("PING");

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
    public void The_password_of_HELLO_is_hidden_even_if_the_request_is_refused(string request)
    {
        using var server = new InProcessServer();
        using var client = server.Connect();
        using var monitor = server.Connect();
        client.Ask("CONFIG SET slowlog-log-slower-than 0");
        monitor.Ask("MONITOR");

        client.Ask(request);

        Assert.All([monitor.Receive().ToString(), client.Ask("SLOWLOG GET 1").ToString()], shown =>
        {
            Assert.Contains("(redacted)", shown, StringComparison.Ordinal);
            Assert.DoesNotContain("secret", shown, StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task A_follower_shows_a_forwarded_command_counts_its_client_as_blocked_and_names_the_log_as_a_source()
    {
        await using var group = await InProcess.FormGroupAsync(2, "--raft.follower-proxy", "yes", "--raft.election-timeout", "2000");
        var leader = await group.LeaderAsync();
        var follower = group.Servers.First(server => server != leader);
        using var client = new TestConnection(follower.Endpoint.Port);
        using var atLeader = new TestConnection(leader.Endpoint.Port);
        using var monitor = new TestConnection(follower.Endpoint.Port);
        monitor.Ask("MONITOR");

        client.Send(Commands.CommandRunner.Words("BLPOP queue 0"));
        AssertShown(monitor, @"0 127\S+", "BLPOP");
        atLeader.Ask("SET k v");
        AssertShown(monitor, "0 raft:0", "SET");

        Assert.Contains("blocked_clients:1", monitor.Ask("INFO clients").AsString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_password_within_a_numbered_request_is_hidden()
    {
        await using var group = await InProcess.FormGroupAsync(1, "--slowlog-log-slower-than", "0");
        var leader = await group.LeaderAsync();
        using var client = new TestConnection(leader.Endpoint.Port);
        using var monitor = new TestConnection(leader.Endpoint.Port);
        monitor.Ask("MONITOR");

        Assert.Equal("OK", client.Ask("RAFT.ONCE 1 1 0 config SET requirepass sesame").ToString());

        Assert.All([monitor.Receive().ToString(), client.Ask("SLOWLOG GET").ToString()], shown =>
        {
            Assert.Contains("RAFT.ONCE", shown, StringComparison.Ordinal);
            Assert.DoesNotContain("sesame", shown, StringComparison.Ordinal);
        });
    }

    private static void AssertShown(TestConnection monitor, string source, string command) =>
        Assert.Matches($@"^[\d.]+ \[{source}\] ""{command}""", monitor.Receive().AsString());
}
