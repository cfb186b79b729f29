using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using RedisLib;

namespace ApiService.Documentation;

/// <summary>Provides OpenAPI schemas for the types that use custom JSON serialization.</summary>
internal static class TextSchemas
{
    /// <summary>Returns the OpenAPI schema reference ID for a type, or <see langword="null"/> to inline the schema.</summary>
    public static string? ReferenceId(JsonTypeInfo type) =>
        IsValue(type.Type) ? null : OpenApiOptions.CreateDefaultSchemaReferenceId(type);

    public static Task Apply(OpenApiSchema schema, OpenApiSchemaTransformerContext context)
    {
        var type = context.JsonTypeInfo.Type;
        if (IsValue(type))
        {
            // Values are serialized as text, not as Base64.
            schema.Type = JsonSchemaType.String;
            schema.Format = null;
        }
        else if ((Nullable.GetUnderlyingType(type) ?? type) == typeof(RedisEndpoint))
        {
            schema.Type = type == typeof(RedisEndpoint) ? JsonSchemaType.String : JsonSchemaType.String | JsonSchemaType.Null;
            schema.Description = "host:port";
        }

        return Task.CompletedTask;
    }

    private static bool IsValue(Type type) => (Nullable.GetUnderlyingType(type) ?? type) == typeof(ReadOnlyMemory<byte>);
}
