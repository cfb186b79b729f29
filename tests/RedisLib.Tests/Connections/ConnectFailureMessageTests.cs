using System.Net.Sockets;
using RedisLib.Connections;

namespace RedisLib.Tests.Connections;

public sealed class ConnectFailureMessageTests
{
    /// <summary>
    /// Verifies that the error suggests enabling TLS. A TLS port closes or resets a connection that doesn't start with a TLS handshake.
    /// </summary>
    [Fact]
    public void The_error_for_a_closed_connection_suggests_enabling_TLS() => Assert.All(
        [new EndOfStreamException(), (Exception)new SocketException((int)SocketError.ConnectionReset)],
        failure => Assert.EndsWith(
            "set ssl=true (Redis:Tls) if the server uses TLS",
            ConnectFailureMessage.Format(failure, new NodeConnectionOptions { Endpoint = new("h", 1) }),
            StringComparison.Ordinal));

    /// <summary>Verifies that a timeout is still recognized when the TLS stream wraps it in an <see cref="IOException"/>.</summary>
    [Fact]
    public void A_timeout_on_a_TLS_connection_is_reported_as_a_timeout() => Assert.Contains(
        "(ConnectTimeout)",
        ConnectFailureMessage.Format(
            new IOException("", new TimeoutException()), new NodeConnectionOptions { Endpoint = new("h", 1), Tls = new RedisTls() }),
        StringComparison.Ordinal);
}
