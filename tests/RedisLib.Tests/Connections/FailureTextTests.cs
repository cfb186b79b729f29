using System.Net.Sockets;
using RedisLib.Connections;

namespace RedisLib.Tests.Connections;

public sealed class FailureTextTests
{
    /// <summary>A TLS port hangs up on whoever does not begin with TLS, in one way or the other.</summary>
    [Fact]
    public void Who_is_hung_up_on_is_told_to_look_for_TLS() => Assert.All(
        [new EndOfStreamException(), (Exception)new SocketException((int)SocketError.ConnectionReset)],
        failure => Assert.EndsWith("set ssl=true (Redis:Tls) if the server uses TLS", FailureText.Of(failure, new NodeConnectionOptions { Endpoint = new("h", 1) }), StringComparison.Ordinal));

    /// <summary>The stream of an encrypted connection wraps what the socket throws.</summary>
    [Fact]
    public void A_server_that_is_silent_behind_its_encryption_is_not_taken_for_one_that_refuses() => Assert.Contains(
        "(ConnectTimeout)",
        FailureText.Of(new IOException("", new TimeoutException()), new NodeConnectionOptions { Endpoint = new("h", 1), Tls = new RedisTls() }),
        StringComparison.Ordinal);
}
