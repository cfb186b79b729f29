using ApiService.Access;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;

namespace ApiService.Documentation;

/// <summary>Describes the API key in the OpenAPI document, so that Swagger UI asks for it and sends it.</summary>
internal static class KeyRequirement
{
    public static Task Apply(OpenApiOperation operation, OpenApiOperationTransformerContext context)
    {
        if (context.ApplicationServices.GetService<ApiKey>() is not null && context.Document is { } document)
        {
            document.AddComponent<IOpenApiSecurityScheme>(ApiKey.Scheme, new OpenApiSecurityScheme
            {
                Type = SecuritySchemeType.ApiKey,
                In = ParameterLocation.Header,
                Name = ApiKey.Header,
                Description = "The value of the AppHost's api-secret parameter.",
            });
            operation.Security = [new() { [new OpenApiSecuritySchemeReference(ApiKey.Scheme, document)] = [] }];

            // An empty requirement makes the key optional.
            if (context.Description.ActionDescriptor.EndpointMetadata.OfType<IAllowAnonymous>().Any())
            {
                operation.Security.Add([]);
            }
        }

        return Task.CompletedTask;
    }
}
