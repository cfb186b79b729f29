using ApiService.NearCache;

namespace ApiService.Documentation;

/// <summary>Serves the OpenAPI document at <c>/openapi/v1.json</c> and Swagger UI at <c>/docs</c>.</summary>
internal static class DocumentationExtensions
{
    private const string PagePath = "docs";

    public static void AddDocumentation(this WebApplicationBuilder builder) => builder.Services.AddOpenApi(openApi =>
    {
        openApi.AddDocumentTransformer((document, _, _) =>
        {
            document.Info.Title = "Redis topologies";
            document.Info.Description =
                "A single API for the master-replica, Sentinel, Cluster and Raft topologies. "
                + "Each cache response identifies the node that served it, along with the current primary and replica. "
                + $"For a demo of the near cache, see [local and remote reads]({NearCacheEndpoints.PagePath}).";
            return Task.CompletedTask;
        });
        openApi.CreateSchemaReferenceId = TextSchemas.ReferenceId;
        openApi.AddSchemaTransformer((schema, context, _) => TextSchemas.Apply(schema, context));
        openApi.AddOperationTransformer((operation, _, _) => Parameters.Apply(operation));
        openApi.AddOperationTransformer((operation, context, _) => KeyRequirement.Apply(operation, context));
    });

    /// <summary>Maps the documentation pages. They allow anonymous access, so that users can enter the API key there.</summary>
    public static void MapDocumentation(this WebApplication app)
    {
        app.MapOpenApi().AllowAnonymous();
        app.MapSwaggerUI(PagePath, page =>
        {
            page.DocumentTitle = "Redis topologies";
            page.SwaggerEndpoint("/openapi/v1.json", "v1");
        }).AllowAnonymous();
        app.MapGet("/", () => TypedResults.LocalRedirect($"/{PagePath}")).ExcludeFromDescription().AllowAnonymous();
    }
}
