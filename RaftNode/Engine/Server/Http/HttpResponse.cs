using System.Text;

namespace RaftNode.Server.Http;

/// <summary>Represents an HTTP response.</summary>
/// <param name="Status">The status code and reason phrase.</param>
/// <param name="ContentType">The media type of the body.</param>
/// <param name="Body">The response body.</param>
internal sealed record HttpResponse(string Status, string ContentType, string Body)
{
    public const string Plain = "text/plain; charset=utf-8";
    public const string Json = "application/json; charset=utf-8";

    public static HttpResponse BadRequest { get; } = new("400 Bad Request", Plain, "The request is not valid HTTP.\n");

    public static HttpResponse NotFound { get; } =
        new("404 Not Found", Plain, "Not found. The available paths are /metrics and /health.\n");

    public static HttpResponse MethodNotAllowed { get; } =
        new("405 Method Not Allowed", Plain, "Only GET and HEAD are supported.\n") { Header = "Allow: GET, HEAD\r\n" };

    public static HttpResponse HeadersTooLarge { get; } =
        new("431 Request Header Fields Too Large", Plain, "The request headers are too large.\n");

    /// <summary>Gets an additional header line, including its line ending, or an empty string.</summary>
    public string Header { get; init; } = "";

    /// <summary>Serializes the response. The connection is closed after one response.</summary>
    /// <param name="isHead">Whether to omit the body because the request method is HEAD.</param>
    public byte[] ToBytes(bool isHead)
    {
        var body = Encoding.UTF8.GetBytes(Body);
        var head = Encoding.ASCII.GetBytes(
            $"HTTP/1.1 {Status}\r\nContent-Type: {ContentType}\r\nContent-Length: {body.Length}\r\nCache-Control: "
            + $"no-store\r\n{Header}Connection: close\r\n\r\n");
        return isHead ? head : [.. head, .. body];
    }
}
