using System.Net.Sockets;
using System.Security.Authentication;
using RedisLib.Connections.Tls;
using RedisLib.Resp;

namespace RedisLib.Connections;

/// <summary>Builds error messages that explain why a connection attempt failed and how to fix it.</summary>
internal static class ConnectFailureMessage
{
    /// <summary>Returns whether the exception is an authentication or permission error, which retrying can't fix.</summary>
    public static bool IsAuthFailure(Exception? exception) =>
        exception is RedisServerException { Code: "WRONGPASS" or "NOAUTH" or "NOPERM" };

    public static string Format(Exception exception, NodeConnectionOptions options) => exception switch
    {
        RedisServerException { Code: "WRONGPASS" } error =>
            $"the server rejected the user name or password ({error.ServerMessage}). "
            + "Set User and Password to match the server's ACL or requirepass setting",
        RedisServerException { Code: "NOAUTH" } error =>
            $"the server requires a password, but none is configured ({error.ServerMessage}). Set Password",
        RedisServerException error => $"the server rejected the handshake ({error.ServerMessage})",
        RespProtocolException =>
            $"the response is not valid RESP ({exception.Message}). Check that the port belongs to a Redis server, "
            + "and set ssl=true (Redis:Tls) if the server uses TLS",
        CertificateException => exception.Message,
        AuthenticationException =>
            $"the TLS handshake failed ({exception.Message}). Check that the port uses TLS, or remove ssl=true (Redis:Tls)",
        TimeoutException or IOException { InnerException: TimeoutException } =>
            $"the connection attempt timed out after {options.ConnectTimeout.TotalMilliseconds:F0} ms (ConnectTimeout)",
        IOException and not EndOfStreamException when options.Tls is not null =>
            $"the server closed the TLS connection ({exception.Message}). "
            + "It may require a client certificate (Redis:TlsCertificateFile)",
        EndOfStreamException or SocketException { SocketErrorCode: SocketError.ConnectionReset } =>
            "the server closed the connection during the handshake. Check that the port belongs to a Redis server, "
            + "and set ssl=true (Redis:Tls) if the server uses TLS",
        _ => $"cannot connect ({exception.Message})",
    };
}
