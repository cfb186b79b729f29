using Microsoft.AspNetCore.Http;

namespace RaftNode.Tests.Backups.Cloud;

/// <summary>Mocks the AWS and Azure metadata and token services. Each credential contains the name of the service that issued it.</summary>
internal sealed class MockIdentity
{
    /// <summary>The token that the platform issues to a workload. The mock services require it in exchange for credentials.</summary>
    public const string PlatformToken = "platform-hunter2";

    private const string RolePath = "/latest/meta-data/iam/security-credentials";

    public int Requests { get; private set; }

    /// <summary>Gets or sets a value indicating whether the machine has an instance role or a managed identity.</summary>
    public bool HasMachineIdentity { get; set; } = true;

    private static DateTimeOffset Expiry => TimeProvider.System.GetUtcNow().AddHours(6);

    public async Task<bool> TryServeAsync(HttpContext call)
    {
        var request = call.Request;
        var form = HttpMethods.IsPost(request.Method) ? await request.ReadFormAsync() : FormCollection.Empty;
        (int Status, string Body)? reply = request.Path.Value!.TrimEnd('/') switch
        {
            "/latest/api/token" => (200, "session"),
            RolePath => HasMachineIdentity ? (200, "role") : (404, ""),
            $"{RolePath}/role" => (200, AwsJson("instance")),
            "/container" => request.Headers.Authorization == PlatformToken ? (200, AwsJson("container")) : (401, ""),
            "" when form["WebIdentityToken"] == PlatformToken => (200, StsXml("AssumeRoleWithWebIdentity", "web-identity")),
            "" when form["Action"] == "AssumeRole" && request.Headers.Authorization.ToString().Contains("Credential=source/") =>
                (200, StsXml("AssumeRole", "assumed-role")),
            "/metadata/identity/oauth2/token" => HasMachineIdentity && request.Headers.ContainsKey("Metadata")
                ? (200, AzureJson($"managed{request.Query["client_id"]}"))
                : (400, """{"error":"invalid_request","error_description":"Identity not found"}"""),
            "/app-service" => request.Headers["X-IDENTITY-HEADER"] == PlatformToken ? (200, AzureJson("app-service")) : (401, ""),
            "/tenant/oauth2/v2.0/token" when form["client_assertion"] == PlatformToken => (200, AzureJson("workload")),
            "/tenant/oauth2/v2.0/token" when form["client_secret"] == PlatformToken => (200, AzureJson("service-principal")),

            // The Azure SDK detects the metadata service with a request that has no Metadata header. It expects 400, and retries a 404.
            var path when path.StartsWith("/metadata/", StringComparison.Ordinal) && !request.Headers.ContainsKey("Metadata") => (400, ""),
            var path when path.StartsWith("/latest/", StringComparison.Ordinal) || path.StartsWith("/metadata/", StringComparison.Ordinal)
                => (404, ""),
            _ => null,
        };
        if (reply is not var (status, body))
        {
            return false;
        }

        Requests++;
        call.Response.StatusCode = status;
        await call.Response.WriteAsync(body);
        return true;
    }

    private static string AwsJson(string key) =>
        $$"""{"Code":"Success","AccessKeyId":"{{key}}","SecretAccessKey":"s-hunter2","Token":"t-hunter2","Expiration":"{{Expiry:s}}Z"}""";

    private static string StsXml(string action, string key) =>
        $"<{action}Response><{action}Result><Credentials><AccessKeyId>{key}</AccessKeyId><SecretAccessKey>s-hunter2</SecretAccessKey>"
        + $"<SessionToken>t-hunter2</SessionToken><Expiration>{Expiry:s}Z</Expiration></Credentials></{action}Result></{action}Response>";

    private static string AzureJson(string subject) => $$"""
        {"access_token":"eyJhunter2.{{subject}}.0","token_type":"Bearer","expires_in":21600,"expires_on":"{{Expiry.ToUnixTimeSeconds()}}"}
        """;
}
