namespace RaftNode.Tests.Server.Features.Scripts;

/// <summary>
/// Tests a script that exhausts its memory limit. The test runs alone because its load would cause leader changes in other tests.
/// </summary>
[Collection(NonParallelCollection.Name)]
public sealed class ScriptMemoryTests
{
    /// <summary>The reply timeout. It is long because the operating system can be slow to allocate a gigabyte.</summary>
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromMinutes(2);

    [Fact]
    public void A_script_that_exceeds_the_memory_limit_is_aborted()
    {
        using var server = new InProcessServer("busy-reply-threshold 0");
        using var connection = new TestConnection(server.Port, ReplyTimeout);

        var reply = connection.Execute("EVAL \"local t={} while true do t[#t+1]=string.rep('x',1e8) end\" 0");

        Assert.Contains("MB of memory", reply.ToString(), StringComparison.Ordinal);
        Assert.Equal("PONG", connection.Execute("PING").ToString());
    }
}
