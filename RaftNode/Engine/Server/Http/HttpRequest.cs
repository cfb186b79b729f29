using System.Text;
using RaftNode.Network.Tls;

namespace RaftNode.Server.Http;

/// <summary>The result of parsing an incoming HTTP request.</summary>
internal enum HttpRequestState
{
    /// <summary>The request hasn't been fully received yet.</summary>
    Incomplete,

    Complete,

    /// <summary>The request isn't valid HTTP.</summary>
    Malformed,
}

/// <summary>Represents the request line of an HTTP request, such as <c>GET /metrics?x=y HTTP/1.1</c>. Headers are ignored.</summary>
/// <param name="Method">The HTTP method, as sent by the client.</param>
/// <param name="Path">The request path, without the query string.</param>
internal readonly record struct HttpRequest(string Method, string Path)
{
    private static ReadOnlySpan<byte> EndOfHeaders => "\r\n\r\n"u8;

    private static ReadOnlySpan<byte> EndOfHeadersLf => "\n\n"u8;

    /// <summary>Parses the bytes received so far. The request body is ignored.</summary>
    public static HttpRequestState Read(ReadOnlySpan<byte> bytes, out HttpRequest request)
    {
        request = default;
        if (bytes.IndexOf(EndOfHeaders) < 0 && bytes.IndexOf(EndOfHeadersLf) < 0)
        {
            return TlsSocket.IsHandshakeStart(bytes) ? HttpRequestState.Malformed : HttpRequestState.Incomplete;
        }

        var line = Encoding.Latin1.GetString(bytes[..bytes.IndexOf((byte)'\n')]).TrimEnd('\r');
        if (line.Split(' ') is not [{ Length: > 0 } method, ['/', ..] target, var version] || version is not ("HTTP/1.0" or "HTTP/1.1"))
        {
            return HttpRequestState.Malformed;
        }

        request = new HttpRequest(method, target.Split('?')[0]);
        return HttpRequestState.Complete;
    }
}
