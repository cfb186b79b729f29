using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace ApiService.Json;

/// <summary>Converts between a Redis value and a JSON string. Using a .NET string in between would triple the memory.</summary>
internal sealed class RedisValueConverter : JsonConverter<ReadOnlyMemory<byte>>
{
    /// <summary>
    /// The number of bytes in each JSON string segment. Values are written in segments, because a Redis value can have 512 MB and the JSON
    /// writer accepts at most 166 MB in one call.
    /// </summary>
    private const int SegmentBytes = 60_000;

    public override ReadOnlyMemory<byte> Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        // Copy the JSON string into contiguous memory first. Otherwise, CopyString rents a buffer as large as the value, and the array pool
        // retains one for each thread.
        var text = new Utf8JsonReader(JsonMarshal.GetRawUtf8Value(JsonElement.ParseValue(ref reader)));
        text.Read();
        var value = new byte[text.ValueSpan.Length];
        return value.AsMemory(0, text.CopyString(value));
    }

    public override void Write(Utf8JsonWriter writer, ReadOnlyMemory<byte> value, JsonSerializerOptions options)
    {
        for (; value.Length > SegmentBytes; value = value[SegmentBytes..])
        {
            writer.WriteStringValueSegment(value.Span[..SegmentBytes], isFinalSegment: false);
        }

        writer.WriteStringValueSegment(value.Span, isFinalSegment: true);
    }
}
