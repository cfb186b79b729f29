using RedisLib;
using RedisTopologies.Hosting.Experiments;

namespace RedisTopologies.Hosting.Drills.Recording;

/// <summary>Represents a client connection during a drill. Its first bytes are kept until it's known which app opened it.</summary>
internal sealed class DrillClient
{
    /// <summary>The number of bytes that are kept while the owner is unknown. A connection that exceeds it isn't judged.</summary>
    private const int MaxBacklogBytes = 256 * 1024;

    private readonly Lock _gate = new();
    private List<(byte[] Bytes, bool IsRequest)>? _backlog = [];
    private long _backlogBytes;
    private long _sentBytes;

    public long SentBytes => Interlocked.Read(ref _sentBytes);

    /// <summary>Gets the traffic of the app that opened the connection, or null if it's unknown. A known owner has a tap.</summary>
    public AppTraffic? Owner { get; private set; }

    public ConnectionTap? Tap { get; private set; }

    /// <summary>Gets or sets the server to which the connection is forwarded, or null if it isn't forwarded yet.</summary>
    public RedisEndpoint? Server { get; set; }

    /// <summary>Records a chunk in either direction. Always returns true, which tells the relay to forward it.</summary>
    public bool Record(ReadOnlySpan<byte> chunk, bool isRequest)
    {
        lock (_gate)
        {
            Interlocked.Add(ref _sentBytes, isRequest ? chunk.Length : 0);
            if (_backlog is null)
            {
                Tap?.Read(chunk, isRequest);
            }
            else if ((_backlogBytes += chunk.Length) <= MaxBacklogBytes)
            {
                _backlog.Add((chunk.ToArray(), isRequest));
            }
        }

        return true;
    }

    /// <summary>Reports the connection's past and future traffic to an app, or stops recording it if there is none.</summary>
    public void SetOwner(ClientOwner? owner, Dictionary<string, CommandShape> shapes)
    {
        lock (_gate)
        {
            if (_backlogBytes > MaxBacklogBytes)
            {
                owner?.Traffic.HasUnreadableTraffic = true;
            }
            else if (owner is not null)
            {
                Tap = new ConnectionTap(owner, shapes);
                _backlog!.ForEach(chunk => Tap.Read(chunk.Bytes, chunk.IsRequest));
                Owner = owner.Traffic;
            }

            _backlog = null;
        }
    }
}
