using RedisLib.Resp;

namespace RedisLib.Tests.Resp;

/// <summary>Verifies that the reader's fast path for complete requests matches its resumable path for partial requests.</summary>
public sealed class WholeRequestTests
{
    [Fact]
    public void Whole_and_byte_by_byte_reads_agree_for_random_corruption_and_limits()
    {
        var random = new Random(1);
        for (var iteration = 0; iteration < 5000; iteration++)
        {
            var bytes = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$12\r\n0123456789\r\n\r\n*2\r\n$3\r\nGET\r\n$0\r\n\r\n"u8.ToArray();
            bytes[random.Next(bytes.Length)] = random.GetItems("*$01239-\r\n x"u8, 1)[0];
            var limits = new RespLimits
            {
                MaxAggregateItems = random.Next(2, 10),
                MaxBulkBytes = random.Next(10, 30),
                MaxLineBytes = random.Next(2, 30),
            };

            Assert.Equal(Read(bytes.Chunk(1), limits), Read([bytes], limits));
        }
    }

    private static List<string> Read(IEnumerable<byte[]> chunks, RespLimits limits)
    {
        var reader = new RespRequestReader(limits);
        var seen = new List<string>();
        try
        {
            foreach (var chunk in chunks)
            {
                chunk.CopyTo(reader.GetBuffer());
                reader.Advance(chunk.Length);
                while (reader.TryRead(out var request))
                {
                    seen.Add(string.Join(' ', Enumerable.Range(0, request.Count).Select(index => Convert.ToHexString(request[index]))));
                }
            }
        }
        catch (RespProtocolException malformed)
        {
            seen.Add(malformed.Message);
        }

        reader.Release();
        return seen;
    }
}
