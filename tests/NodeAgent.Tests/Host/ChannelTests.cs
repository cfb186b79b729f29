using System.Net;
using System.Net.Sockets;
using NodeAgent.Core.Messages;
using NodeAgent.Host;
using TestServers;

namespace NodeAgent.Tests.Host;

public sealed class ChannelTests
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(300);

    private readonly int _firstPort = FreePorts.Next();
    private readonly int _secondPort = FreePorts.Next();

    [Fact]
    public async Task A_slow_request_does_not_delay_the_next_one()
    {
        await using var first = await StartFirstAsync();
        await using var second = await StartSecondAsync();
        var ballot = new Ballot(7, "cache-1", new Dictionary<string, Position> { ["cache-3"] = new(6, 1234), ["cache-4"] = default });

        var claim = first.AskAsync("cache-2", new Request(RequestKind.Claim, "cache-1") { Ballot = ballot });
        Assert.Equal("cache-2", (await first.AskAsync("cache-2"))?.Name);
        Assert.False(claim.IsCompleted);
        second.Claims.SetResult();

        Assert.Equivalent(ballot, (await claim)?.Vote?.Ballot, strict: true);
    }

    [Theory]
    [InlineData("cache-2", "another secret", "it has a different node secret or protocol version")]
    [InlineData("cache-3", TestPeer.Secret, null)]
    public async Task A_node_with_another_secret_or_name_gets_no_request(string name, string secret, string? advice)
    {
        await using var first = await StartFirstAsync();
        await using var other = await TestPeer.StartAsync(name, _secondPort, _firstPort, secret);

        Assert.Null(await first.AskAsync("cache-2"));

        Assert.Equal(advice, await first.ExplainAsync("cache-2"));
        Assert.Empty(other.Requests);
        Assert.Empty(first.Disconnects.Concat(other.Disconnects));
    }

    [Fact]
    public async Task A_node_without_an_agent_is_explained_and_reached_as_soon_as_it_starts()
    {
        await using var first = await StartFirstAsync();
        Assert.Null(await first.AskAsync("cache-2"));
        Assert.Contains("version 0.7", await first.ExplainAsync("cache-2"));

        await using var second = await StartSecondAsync();

        Assert.NotNull(await first.AskAsync("cache-2"));
        Assert.Null(await first.ExplainAsync("cache-2"));
    }

    [Fact]
    public async Task A_node_is_located_at_its_known_address_only_if_the_lookup_times_out()
    {
        await using var first = await StartFirstAsync();
        Assert.Null(await first.AskAsync("cache-2"));

        first.Resolve = () => new TaskCompletionSource<IPAddress[]>().Task;
        Assert.Equal([IPAddress.Loopback], await first.LocateAsync("cache-2"));

        first.Resolve = () => Task.FromResult<IPAddress[]>([]);
        Assert.Empty(await first.LocateAsync("cache-2"));
    }

    [Fact]
    public async Task Invalid_input_closes_only_its_own_connection()
    {
        await using var first = await StartFirstAsync();
        await using var second = await StartSecondAsync();
        Assert.NotNull(await first.AskAsync("cache-2"));
        byte[] hello = [1, .. new byte[16], 7, .. "cache-1"u8];
        byte[][] inputs = [[.. "GET /health HTTP/1.0\r\n\r\n"u8], [.. hello, 255, 255, 255, 255], [.. hello, .. new byte[28]]];

        foreach (var input in inputs)
        {
            using var client = new TcpClient();
            await client.ConnectAsync(IPAddress.Loopback, _secondPort);
            await client.GetStream().WriteAsync(input);
            var closed = client.GetStream().CopyToAsync(Stream.Null).WaitAsync(Eventually.DefaultDeadline);
            Assert.True(await Record.ExceptionAsync(() => closed) is null or IOException);
        }

        Assert.NotNull(await first.AskAsync("cache-2"));
        Assert.Equal(2, second.Requests.Count);
        Assert.Empty(first.Disconnects.Concat(second.Disconnects));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_exit_is_reported_in_either_direction(bool isOutgoing)
    {
        await using var first = await StartFirstAsync();
        await using (var second = await StartSecondAsync())
        {
            Assert.NotNull(await (isOutgoing ? first.AskAsync("cache-2") : second.AskAsync("cache-1")));
        }

        await Eventually.Is(() => first.Disconnects.Contains("cache-2"));
    }

    [Fact]
    public async Task Replacing_the_connection_to_a_paused_node_is_not_reported_as_an_exit()
    {
        await using var first = await StartFirstAsync();
        await using var second = await StartSecondAsync();
        Assert.NotNull(await first.AskAsync("cache-2"));
        using var resume = new ManualResetEventSlim();
        var paused = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        second.Loop.Post(() =>
        {
            paused.SetResult();
            resume.Wait(Eventually.DefaultDeadline);
        });
        await paused.Task;

        // A request that outlasts the pause fails only if its connection is dropped.
        var dropped = first.AskAsync("cache-2", timeout: TimeSpan.FromHours(1));
        await Eventually.Is(async () => await first.AskAsync("cache-2", timeout: Short) is null && dropped.IsCompleted);
        resume.Set();

        Assert.Null(await dropped);
        Assert.NotNull(await first.AskAsync("cache-2"));
        Assert.NotNull(await second.AskAsync("cache-1"));
        Assert.Empty(first.Disconnects.Concat(second.Disconnects));
    }

    [Fact]
    public async Task A_restarted_node_is_reached_while_lookups_hang()
    {
        await using var first = await StartFirstAsync();
        await using (var second = await StartSecondAsync())
        {
            Assert.NotNull(await first.AskAsync("cache-2"));
            first.Resolve = () => new TaskCompletionSource<IPAddress[]>().Task;
        }

        await Eventually.Is(() => !first.Disconnects.IsEmpty);
        Assert.Null(await first.AskAsync("cache-2"));
        await using var restarted = await StartSecondAsync();

        Assert.NotNull(await first.AskAsync("cache-2"));
    }

    [Fact]
    public async Task Only_the_command_line_can_send_commands()
    {
        await using var first = await StartFirstAsync();
        await using var second = await StartSecondAsync();

        var result = await first.Loop.RunAsync(() =>
            OperatorCommand.SendAsync(name => name == "NODE" ? "cache-2" : TestPeer.Secret, _secondPort, ["resized", "3 0 0"]));
        Assert.NotNull(await first.AskAsync("cache-2"));
        Assert.Null(await first.AskAsync("cache-2", RequestKind.Command, Short));

        Assert.Equal(new(true, "resized|3 0 0"), result);
        Assert.Equal(2, second.Requests.Count);
        Assert.Empty(second.Disconnects);
    }

    private Task<TestPeer> StartFirstAsync() => TestPeer.StartAsync("cache-1", _firstPort, _secondPort);

    private Task<TestPeer> StartSecondAsync() => TestPeer.StartAsync("cache-2", _secondPort, _firstPort);
}
