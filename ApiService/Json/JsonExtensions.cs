using System.Text.Encodings.Web;
using System.Text.Json.Serialization;

namespace ApiService.Json;

/// <summary>Configures JSON serialization.</summary>
internal static class JsonExtensions
{
    public static void AddJson(this WebApplicationBuilder builder) => builder.Services.ConfigureHttpJsonOptions(json =>
    {
        // Responses are never embedded in HTML, so non-ASCII characters don't need to be escaped.
        json.SerializerOptions.Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping;
        json.SerializerOptions.NumberHandling = JsonNumberHandling.Strict;
        json.SerializerOptions.Converters.Add(new RedisEndpointConverter());
        json.SerializerOptions.Converters.Add(new RedisValueConverter());
    });
}
