using System.Text.Json.Nodes;
using Microsoft.OpenApi;
using Microsoft.OpenApi.Reader;

#pragma warning disable CS0618 // A schema's Example is obsolete in OpenAPI 3.1, but documents still use it.

namespace RedisTopologies.Hosting.Drills.Discovery;

/// <summary>Describes a required parameter of an operation, with the document's example if it has one, and a value of its type.</summary>
internal sealed record ApiParameter(string Name, bool IsInPath, string? Example, string Guess);

/// <summary>Describes an operation in an OpenAPI document.</summary>
/// <param name="Method">The HTTP method.</param>
/// <param name="Route">The path, with its parameters in braces.</param>
/// <param name="Parameters">The required parameters.</param>
/// <param name="Body">A JSON body with placeholders, or null.</param>
internal sealed record ApiOperation(string Method, string Route, IReadOnlyList<ApiParameter> Parameters, string? Body)
{
    private const int MaxOperations = 1000;

    /// <summary>The maximum number of parameters, and of properties in a body. Nested objects are left empty.</summary>
    private const int MaxFields = 20;

    /// <summary>The maximum length of a chain of references.</summary>
    private const int MaxReferences = 8;

    /// <summary>Gets the paths at which common frameworks serve a document.</summary>
    public static IReadOnlyList<string> DocumentPaths { get; } =
    [
        "/openapi/v1.json", "/swagger/v1/swagger.json", "/openapi/v2.json", "/openapi.json", "/swagger.json", "/v1/swagger.json",
        "/v3/api-docs", "/api-json",
    ];

    /// <summary>Returns the operations in a document, or null if it's invalid. References to other documents aren't loaded.</summary>
    public static IReadOnlyList<ApiOperation>? ReadAll(Uri url, string json)
    {
        try
        {
            var settings = new OpenApiReaderSettings { RuleSet = ValidationRuleSet.GetEmptyRuleSet() };
            var document = OpenApiDocument.Parse(json, OpenApiConstants.Json, settings).Document;
            var prefix = Uri.TryCreate(url, document?.Servers?.FirstOrDefault()?.Url ?? "/", out var server) ? server.AbsolutePath : "/";
            return document?.Paths is null ? null : (
                from path in document.Paths
                where path.Value is OpenApiPathItem && path.Key.StartsWith('/')
                from operation in path.Value.Operations ?? []
                select new ApiOperation(
                    operation.Key.Method.ToUpperInvariant(),
                    prefix.TrimEnd('/') + path.Key,
                    [.. ReadParameters([.. operation.Value.Parameters ?? [], .. path.Value.Parameters ?? []], document).Take(MaxFields)],
                    ReadBody(operation.Value, document))).Take(MaxOperations).ToList();
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // The reader throws many types of exceptions for invalid documents.
            return null;
        }
    }

    /// <summary>Returns the path and query.</summary>
    /// <param name="findValue">Returns a known value for the path before a parameter and the parameter's name, or null.</param>
    public string GetTarget(Func<string, string, string?> findValue)
    {
        string GetValue(ApiParameter one) => Uri.EscapeDataString(
            findValue(Route.Split($"/{{{one.Name}}}")[0], one.Name) ?? one.Example ?? one.Guess);
        var path = Parameters.Where(one => one.IsInPath)
            .Aggregate(Route, (text, one) => text.Replace($"{{{one.Name}}}", GetValue(one), StringComparison.OrdinalIgnoreCase));
        var query = Parameters.Where(one => !one.IsInPath).Select(one => $"{Uri.EscapeDataString(one.Name)}={GetValue(one)}");
        return $"{path}?{string.Join('&', query)}".TrimEnd('?');
    }

    private static IEnumerable<ApiParameter> ReadParameters(IOpenApiParameter[] parameters, OpenApiDocument document) =>
        from parameter in parameters.Select(one => Resolve(one, document.Components?.Parameters)).OfType<OpenApiParameter>()
        where parameter is { Name: not null } and ({ In: ParameterLocation.Path } or { In: ParameterLocation.Query, Required: true })
        let schema = Resolve(parameter.Schema, document.Components?.Schemas)
        let example = parameter.Example ?? schema?.Default ?? schema?.Example ?? schema?.Examples?.FirstOrDefault()
            ?? schema?.Enum?.FirstOrDefault()
        select new ApiParameter(
            parameter.Name!, parameter.In == ParameterLocation.Path, (example as JsonValue)?.ToString(), $"{Guess(schema)}");

    private static string? ReadBody(OpenApiOperation operation, OpenApiDocument document)
    {
        var schemas = document.Components?.Schemas;
        var content = Resolve(operation.RequestBody, document.Components?.RequestBodies)?.Content?
            .FirstOrDefault(one => one.Key.Contains("json", StringComparison.Ordinal)).Value;
        var properties = Resolve(content?.Schema, schemas)?.Properties?.Take(MaxFields) ?? [];
        return content is null
            ? null
            : new JsonObject(properties.Select(one => KeyValuePair.Create(one.Key, (JsonNode?)Guess(Resolve(one.Value, schemas)))))
                .ToJsonString();
    }

    /// <summary>Follows references, and returns null if they lead to another document or don't end.</summary>
    private static T? Resolve<T>(T? item, IDictionary<string, T>? components, int depth = 0)
        where T : class
    {
        var id = item switch
        {
            OpenApiSchemaReference schema => schema.Reference.Id,
            OpenApiParameterReference parameter => parameter.Reference.Id,
            OpenApiRequestBodyReference body => body.Reference.Id,
            _ => null,
        };
        return item is not IOpenApiReferenceHolder ? item
            : id is not null && depth < MaxReferences && components?.TryGetValue(id, out var next) == true
                ? Resolve(next, components, depth + 1)
            : null;
    }

    private static JsonNode Guess(IOpenApiSchema? schema) => (schema?.Type & ~JsonSchemaType.Null, schema?.Format) switch
    {
        (_, "uuid") => "00000000-0000-0000-0000-000000000001",
        (_, "date") => "2025-01-01",
        (_, "date-time") => "2025-01-01T00:00:00Z",
        (JsonSchemaType.String, _) => "test",
        (JsonSchemaType.Boolean, _) => false,
        (JsonSchemaType.Array, _) => new JsonArray(),
        (JsonSchemaType.Object, _) => new JsonObject(),
        _ => 1,
    };
}
