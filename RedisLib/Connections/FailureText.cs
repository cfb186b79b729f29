using System.Net.Sockets;
using System.Security.Authentication;
using RedisLib.Connections.Tls;
using RedisLib.Resp;

namespace RedisLib.Connections;

/// <summary>Builds error messages that explain why a connection attempt failed and how to fix it.</summary>
internal static class FailureText
{
    /// <summary>Returns whether the exception is an authentication or permission error, which retrying can't fix.</summary>
    public static bool IsRefusal(Exception? exception) => exception is RedisServerException { Code: "WRONGPASS" or "NOAUTH" or "NOPERM" };

    public static string Of(Exception exception, NodeConnectionOptions options) => exception switch
    {
        RedisServerException { Code: "WRONGPASS" } refusal =>
            $"the server refused the user or the password ({refusal.ServerMessage}): "
            + "set User and Password to what its ACL or requirepass has",
        RedisServerException { Code: "NOAUTH" } refusal =>
            $"the server asks for a password and none is set ({refusal.ServerMessage}): set Password",
        RedisServerException refusal => $"the server refused the handshake ({refusal.ServerMessage})",
        RespProtocolException =>
            $"what answered does not speak the Redis protocol ({exception.Message}): look whether the port is a Redis server's, "
            + "and set ssl=true (Redis:Tls) if it speaks TLS",
        CertificateException => exception.Message,
        AuthenticationException =>
            $"the two found no way to encrypt ({exception.Message}): look whether the port speaks TLS, or leave ssl=true (Redis:Tls) out",
        TimeoutException or IOException { InnerException: TimeoutException } =>
            $"no connection within {options.ConnectTimeout.TotalMilliseconds:F0} ms (ConnectTimeout)",
        IOException and not EndOfStreamException when options.Tls is not null =>
            $"the server ended the encrypted connection ({exception.Message}): "
            + "it may ask for a certificate of this client (Redis:TlsCertificateFile)",
        EndOfStreamException or SocketException { SocketErrorCode: SocketError.ConnectionReset } =>
            "the server hung up during the handshake: look whether the port is a Redis server's, "
            + "and set ssl=true (Redis:Tls) if it speaks TLS",
        _ => $"cannot connect ({exception.Message})",
    };
}
