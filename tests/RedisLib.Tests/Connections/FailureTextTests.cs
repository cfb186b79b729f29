using System.Net.Sockets;
using RedisLib.Connections;

namespace RedisLib.Tests.Connections;

public sealed class FailureTextTests
{
    /// <summary>
    /// Verifies that the error suggests enabling TLS. A TLS port closes or resets a connection that doesn't start with a TLS handshake.
    /// </summary>
    [Fact]
    public void Who_is_hung_up_on_is_told_to_look_for_TLS() => Assert.All(
        [new EndOfStreamException(), (Exception)new SocketException((int)SocketError.ConnectionReset)],
        failure => Assert.EndsWith("set ssl=true (Redis:Tls) if the server uses TLS", FailureText.Of(failure, new NodeConnectionOptions { Endpoint = new("h", 1) }), StringComparison.Ordinal));

    /// <summary>Verifies that a timeout is still recognized when the TLS stream wraps it in an <see cref="IOException"/>.</summary>
    [Fact]
    public void A_server_that_is_silent_behind_its_encryption_is_not_taken_for_one_that_refuses() => Assert.Contains(
        "(ConnectTimeout)",
        FailureText.Of(new IOException("", new TimeoutException()), new NodeConnectionOptions { Endpoint = new("h", 1), Tls = new RedisTls() }),
        StringComparison.Ordinal);
}
