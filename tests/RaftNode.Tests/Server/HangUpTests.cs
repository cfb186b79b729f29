using TestServers;

namespace RaftNode.Tests.Server;

public sealed class HangUpTests
{
    [Fact]
    public async Task SIGHUP_is_ignored_as_in_Redis()
    {
        await using var server = await RaftNodeProcess.StartAsync();

        Signals.Send(server.ProcessId, Signals.HangUp);
        await server.StopAsync();

        Assert.Equal(0, server.ExitCode);
    }
}
