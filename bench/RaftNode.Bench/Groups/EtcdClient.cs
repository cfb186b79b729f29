using System.Buffers.Binary;
using System.Net;
using System.Net.Http.Headers;
using System.Text;

namespace RaftNode.Bench.Groups;

/// <summary>
/// A minimal etcd gRPC client that supports Put, Range (linearizable by default) and Status over one HTTP/2 connection. See
/// https://etcd.io/docs/v3.4/dev-guide/api_reference_v3/.
/// </summary>
internal sealed class EtcdClient(int port) : IDisposable
{
    /// <summary>The size of the gRPC message prefix, which consists of a compression flag and a 4-byte length.</summary>
    private const int PrefixBytes = 5;

    private const int MemberIdField = 2;
    private const int HeaderField = 1;
    private const int LeaderField = 4;

    private static readonly MediaTypeHeaderValue ContentType = new("application/grpc");

    private readonly HttpClient _client = new(new SocketsHttpHandler { EnableMultipleHttp2Connections = false })
    {
        BaseAddress = new Uri($"http://127.0.0.1:{port}"),
        Timeout = TimeSpan.FromSeconds(5),
    };

    /// <summary>Writes a key and waits until the write is committed.</summary>
    public Task PutAsync(string key, byte[] value) =>
        CallAsync("/etcdserverpb.KV/Put", [.. Field(1, Encoding.UTF8.GetBytes(key)), .. Field(2, value)]);

    /// <summary>Reads a key with a linearizable read.</summary>
    public Task GetAsync(string key) => CallAsync("/etcdserverpb.KV/Range", Field(1, Encoding.UTF8.GetBytes(key)));

    /// <summary>Returns the IDs of the connected etcd member and the current leader.</summary>
    public async Task<(ulong Member, ulong Leader)> StatusAsync()
    {
        var status = await CallAsync("/etcdserverpb.Maintenance/Status", []);
        var (leader, header) = (0UL, Array.Empty<byte>());
        foreach (var (number, value, bytes) in Fields(status))
        {
            leader = number == LeaderField ? value : leader;
            header = number == HeaderField ? bytes : header;
        }

        return (Fields(header).FirstOrDefault(field => field.Number == MemberIdField).Value, leader);
    }

    public void Dispose() => _client.Dispose();

    private static byte[] Field(int number, byte[] bytes) => [(byte)((number << 3) | 2), .. Variable((ulong)bytes.Length), .. bytes];

    private static IEnumerable<byte> Variable(ulong number)
    {
        for (; number >= 0x80; number >>= 7)
        {
            yield return (byte)(number | 0x80);
        }

        yield return (byte)number;
    }

    private static IEnumerable<(int Number, ulong Value, byte[] Bytes)> Fields(byte[] message)
    {
        for (var at = 0; at < message.Length;)
        {
            var tag = Read(message, ref at);
            var value = Read(message, ref at);
            var bytes = Array.Empty<byte>();
            if ((tag & 7) == 2)
            {
                bytes = message[at..(at + (int)value)];
                at += (int)value;
            }

            yield return ((int)(tag >> 3), value, bytes);
        }
    }

    private static ulong Read(byte[] message, ref int at)
    {
        var number = 0UL;
        for (var shift = 0; ; shift += 7)
        {
            var next = message[at++];
            number |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return number;
            }
        }
    }

    private async Task<byte[]> CallAsync(string method, byte[] message)
    {
        var body = new byte[PrefixBytes + message.Length];
        BinaryPrimitives.WriteInt32BigEndian(body.AsSpan(1), message.Length);
        message.CopyTo(body, PrefixBytes);
        using var request = new HttpRequestMessage(HttpMethod.Post, method)
        {
            Content = new ByteArrayContent(body),
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        request.Content.Headers.ContentType = ContentType;
        request.Headers.TE.Add(new TransferCodingWithQualityHeaderValue("trailers"));
        using var response = await _client.SendAsync(request);
        var reply = await response.Content.ReadAsByteArrayAsync();
        var isOk = response.IsSuccessStatusCode
            && (!response.TrailingHeaders.TryGetValues("grpc-status", out var status) || status.First() == "0");
        return isOk && reply.Length >= PrefixBytes
            ? reply[PrefixBytes..]
            : throw new InvalidOperationException($"The etcd call {method} failed.");
    }
}
