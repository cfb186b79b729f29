using System.Text.Json;
using RedisLib;

namespace ApiService.Topologies;

/// <summary>Provides extension methods for <see cref="Utf8JsonWriter"/>.</summary>
internal static class JsonWriterExtensions
{
    /// <summary>Writes a JSON property whose value is an endpoint formatted as <c>host:port</c>, or null.</summary>
    public static void WriteEndpoint(this Utf8JsonWriter json, ReadOnlySpan<byte> name, RedisEndpoint? endpoint)
    {
        json.WritePropertyName(name);
        if (endpoint is { } known)
        {
            RedisEndpointConverter.WriteText(json, known);
        }
        else
        {
            json.WriteNullValue();
        }
    }
}
