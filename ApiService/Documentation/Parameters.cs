using System.Globalization;
using ApiService.Cluster;
using Microsoft.OpenApi;

namespace ApiService.Documentation;

/// <summary>
/// Corrects the OpenAPI parameter descriptions to show that <c>key</c> is required and <c>count</c> is an integer. The handlers bind both
/// as optional strings so that they can return their own validation errors.
/// </summary>
internal static class Parameters
{
    public static Task Apply(OpenApiOperation operation)
    {
        foreach (var parameter in operation.Parameters?.OfType<OpenApiParameter>() ?? [])
        {
            parameter.Required |= parameter.Name == "key";
            parameter.Schema = parameter.Name == "count" ? Count() : parameter.Schema;
        }

        return Task.CompletedTask;
    }

    private static OpenApiSchema Count() => new()
    {
        Type = JsonSchemaType.Integer,
        Minimum = "1",
        Maximum = FillEndpoints.MaxCount.ToString(CultureInfo.InvariantCulture),
        Default = FillEndpoints.DefaultCount,
    };
}
