using Microsoft.AspNetCore.Http;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Serves the files in the <c>Assets</c> directory, which are embedded in the assembly.</summary>
internal static class PageAssets
{
    private const string ResourcePrefix = "LivePage/";

    private static readonly Dictionary<string, string> ResourcesByPath = typeof(PageAssets).Assembly.GetManifestResourceNames()
        .Where(name => name.StartsWith(ResourcePrefix, StringComparison.Ordinal))
        .ToDictionary(name => name == $"{ResourcePrefix}index.html" ? "/" : $"/{name[ResourcePrefix.Length..]}", StringComparer.Ordinal);

    /// <summary>Returns the name of the embedded resource that a request is for, or null if there is none.</summary>
    public static string? Find(HttpRequest request) =>
        HttpMethods.IsGet(request.Method) ? ResourcesByPath.GetValueOrDefault(request.Path.Value ?? "/") : null;

    public static async Task WriteAsync(HttpContext context, string resource)
    {
        context.Response.ContentType = Path.GetExtension(resource) switch
        {
            ".html" => "text/html; charset=utf-8",
            ".css" => "text/css; charset=utf-8",
            ".svg" => "image/svg+xml",
            _ => "text/javascript; charset=utf-8",
        };
        var content = typeof(PageAssets).Assembly.GetManifestResourceStream(resource)!;
        await using (content.ConfigureAwait(false))
        {
            await content.CopyToAsync(context.Response.Body, context.RequestAborted).ConfigureAwait(false);
        }
    }
}
