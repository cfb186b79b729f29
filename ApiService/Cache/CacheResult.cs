using System.Reflection;
using System.Text.Encodings.Web;
using System.Text.Json;
using ApiService.Topologies;
using Microsoft.AspNetCore.Http.Metadata;

namespace ApiService.Cache;

/// <summary>
/// Streams a cache response as JSON in chunks, directly from the UTF-8 bytes returned by Redis. This avoids converting a value of up to 512
/// MB to UTF-16 or buffering a second copy of it.
/// </summary>
internal sealed class CacheResult(CacheAnswer answer) : IResult, IEndpointMetadataProvider
{
    private const string ContentType = "application/json; charset=utf-8";

    /// <summary>The number of bytes of the value to write between flushes of the response.</summary>
    private const int ChunkBytes = 64 * 1024;

    /// <summary>The JSON writer options. Responses are never embedded in HTML, so non-ASCII characters don't need to be escaped.</summary>
    private static readonly JsonWriterOptions Options =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true };

    public static void PopulateMetadata(MethodInfo method, EndpointBuilder builder) =>
        builder.Metadata.Add(new ProducesResponseTypeMetadata(StatusCodes.Status200OK, typeof(CacheAnswer), ["application/json"]));

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        response.ContentType = ContentType;
        await using var json = new Utf8JsonWriter(response.BodyWriter, Options);
        json.WriteStartObject();
        json.WriteString("mode"u8, answer.Mode);
        json.WriteString("key"u8, answer.Key);
        json.WritePropertyName("value"u8);
        var rest = answer.Value;
        for (; rest.Length > ChunkBytes; rest = rest[ChunkBytes..])
        {
            json.WriteStringValueSegment(rest.Span[..ChunkBytes], isFinalSegment: false);
            await json.FlushAsync(httpContext.RequestAborted);
            await response.BodyWriter.FlushAsync(httpContext.RequestAborted);
        }

        json.WriteStringValueSegment(rest.Span, isFinalSegment: true);
        json.WriteEndpoint("servedBy"u8, answer.ServedBy);
        json.WriteEndpoint("master"u8, answer.Master);
        json.WriteEndpoint("replica"u8, answer.Replica);
        json.WriteString("client"u8, answer.Client);
        json.WriteEndObject();
    }
}
