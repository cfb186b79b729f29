using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Unicode;
using RedisLib;

namespace ApiService.Topologies;

/// <summary>Converts a <see cref="RedisEndpoint"/> to and from a JSON string of the form <c>host:port</c>.</summary>
internal sealed class RedisEndpointConverter : JsonConverter<RedisEndpoint>
{
    /// <summary>
    /// The size of the stack buffer used to format an endpoint, enough for a 253-character host name and a port. Longer endpoints fall back
    /// to allocating a string.
    /// </summary>
    private const int StackBufferBytes = 320;

    public override RedisEndpoint Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        RedisEndpoint.TryParse(reader.GetString(), out var endpoint)
            ? endpoint
            : throw new JsonException("An endpoint must have the form host:port.");

    public override void Write(Utf8JsonWriter writer, RedisEndpoint value, JsonSerializerOptions options) => WriteText(writer, value);

    internal static void WriteText(Utf8JsonWriter writer, RedisEndpoint value)
    {
        Span<byte> text = stackalloc byte[StackBufferBytes];
        var isPlain = !value.Host.Contains(':', StringComparison.Ordinal);
        if (isPlain && Utf8.TryWrite(text, $"{value.Host}:{value.Port}", out var written))
        {
            writer.WriteStringValue(text[..written]);
            return;
        }

        writer.WriteStringValue(value.ToString());
    }
}
