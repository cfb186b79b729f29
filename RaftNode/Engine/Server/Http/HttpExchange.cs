using RaftNode.Network;

namespace RaftNode.Server.Http;

/// <summary>Represents an HTTP connection that handles a single request and response.</summary>
/// <param name="socket">The connection's socket.</param>
/// <param name="token">The poller token of the connection.</param>
/// <param name="deadline">The timestamp by which the exchange must complete.</param>
internal sealed class HttpExchange(INetworkSocket socket, int token, long deadline)
{
    /// <summary>
    /// The maximum size of the request line and headers, in bytes. Scrapers send a few hundred bytes, and a browser with cookies can send a
    /// few thousand.
    /// </summary>
    private const int MaxHeaderBytes = 8192;

    private readonly byte[] _head = new byte[MaxHeaderBytes];
    private int _received;
    private byte[]? _response;
    private int _sent;

    public INetworkSocket Socket { get; } = socket;

    public int Token { get; } = token;

    public long Deadline { get; } = deadline;

    /// <summary>Gets the parsed request, or null if it hasn't been fully received yet.</summary>
    public HttpRequest? Request { get; private set; }

    /// <summary>Gets or sets the timestamp at which the request was fully received.</summary>
    public long RequestedAt { get; set; }

    /// <summary>Gets a value indicating whether the response has been created.</summary>
    public bool HasResponse => _response is not null;

    /// <summary>Gets a value indicating whether the exchange has finished and the connection can be closed.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>Reads the available bytes from the socket and parses the request if it is complete.</summary>
    public void Receive()
    {
        var count = Socket.Receive(_head.AsSpan(_received));
        if (count == 0)
        {
            IsComplete = true;
            return;
        }

        _received += Math.Max(count, 0);
        switch (HttpRequest.Read(_head.AsSpan(0, _received), out var request))
        {
            case HttpRequestState.Malformed:
                Respond(HttpResponse.BadRequest);
                break;
            case HttpRequestState.Complete:
                Request = request;
                break;
            case HttpRequestState.Incomplete when _received == MaxHeaderBytes:
                Respond(HttpResponse.HeadersTooLarge);
                break;
        }
    }

    /// <summary>Sets the response and sends as much of it as the socket accepts.</summary>
    public void Respond(HttpResponse response)
    {
        _response = response.ToBytes(isHead: Request is { Method: "HEAD" });
        Send();
    }

    /// <summary>Sends as much of the remaining response as the socket accepts.</summary>
    public void Send()
    {
        var count = Socket.Send(_response.AsSpan(_sent));
        _sent += Math.Max(count, 0);
        IsComplete = count < 0 || _sent == _response!.Length;
    }
}
