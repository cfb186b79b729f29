using System.Text.Json;
using System.Text.Json.Serialization;
using RedisLib;

namespace ApiService.Json;

/// <summary>Writes a <see cref="RedisEndpoint"/> as a JSON string of the form <c>host:port</c>.</summary>
internal sealed class RedisEndpointConverter : JsonConverter<RedisEndpoint>
{
    public override RedisEndpoint Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        throw new NotSupportedException();

    public override void Write(Utf8JsonWriter writer, RedisEndpoint value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());
}
