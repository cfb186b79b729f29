using TestServers;

namespace RaftNode.Tests.Backups.Cloud;

/// <summary>
/// Tests credentials from the cloud SDKs' default credential chains. The backup suite also runs these tests against the trimmed
/// build.
/// </summary>
[Trait("Duration", "Long")]
public sealed class CredentialTests : IAsyncLifetime
{
    private const string Role = "arn:aws:iam::123456789012:role/backup";

    private MockCloud _cloud = null!;

    public async Task InitializeAsync()
    {
        _cloud = await MockCloud.StartAsync();
        _cloud.Set($"AZURE_STORAGE_SERVICE_ENDPOINT={_cloud.Https}/account", $"SSL_CERT_FILE={_cloud.Certificates.AuthorityFile}");
    }

    public async Task DisposeAsync() => await _cloud.DisposeAsync();

    [Theory]
    [InlineData("s3", "Credential=instance/")]
    [InlineData("s3", "Credential=instance/", "AWS_ACCESS_KEY_ID=", "AWS_SECRET_ACCESS_KEY=", "AWS_ENDPOINT_URL_S3=")]
    [InlineData(
        "s3", "Credential=container/", "AWS_CONTAINER_CREDENTIALS_FULL_URI={http}/container",
        "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE={token}")]
    [InlineData("s3", "Credential=web-identity/", $"AWS_ROLE_ARN={Role}", "AWS_WEB_IDENTITY_TOKEN_FILE={token}")]
    [InlineData(
        "s3", "Credential=web-identity/", $"AWS_ROLE_ARN={Role}", "AWS_WEB_IDENTITY_TOKEN_FILE={token}", "AWS_ENDPOINT_URL={https}",
        "SSL_CERT_FILE=", "AWS_CA_BUNDLE={ca}")]
    [InlineData("s3", "/eu-north-1/s3/", "AWS_PROFILE=source")]
    [InlineData("s3", "Credential=assumed-role/", "AWS_PROFILE=role")]
    [InlineData("azure", ".managed.")]
    [InlineData("azure", ".managed-user.", "AZURE_CLIENT_ID=-user")]
    [InlineData("azure", ".app-service.", "IDENTITY_ENDPOINT={http}/app-service", $"IDENTITY_HEADER={MockIdentity.PlatformToken}")]
    [InlineData("azure", ".workload.", "AZURE_TENANT_ID=tenant", "AZURE_CLIENT_ID=app", "AZURE_FEDERATED_TOKEN_FILE={token}")]
    [InlineData(
        "azure", ".service-principal.", "AZURE_TENANT_ID=tenant", "AZURE_CLIENT_ID=app",
        $"AZURE_CLIENT_SECRET={MockIdentity.PlatformToken}")]
    [InlineData("azure", "SharedKey account:", "AZURE_STORAGE_ACCOUNT=account", "AZURE_STORAGE_KEY=hunter2A")]
    [InlineData("azure", "sig=hunter2", "AZURE_STORAGE_SAS_TOKEN=?sv=1&sig=hunter2")]
    public async Task Requests_use_the_credentials_from_the_environment(string scheme, string authorization, params string[] variables)
    {
        var token = _cloud.WriteFile("token", MockIdentity.PlatformToken);
        _cloud.WriteFile(".aws/config", $"""
            [profile source]
            aws_access_key_id = source
            aws_secret_access_key = hunter2
            region = eu-north-1
            [profile role]
            role_arn = {Role}
            source_profile = source
            """);
        _cloud.Set([.. variables.Select(text => text.Replace("{http}", _cloud.Http).Replace("{https}", _cloud.Https)
            .Replace("{token}", token).Replace("{ca}", _cloud.Certificates.AuthorityFile))]);
        _cloud.Store.Rule = _ => (403, "NotPermitted");

        var error = await _cloud.RestoreAsync(scheme, "--list");

        Assert.Contains("HTTP 403 NotPermitted", error);
        Assert.DoesNotContain("hunter2", error);
        Assert.Contains(authorization, _cloud.Store.LastAuthorization);
    }

    [Theory]
    [InlineData("s3", "EC2 Instance Metadata")]
    [InlineData("azure", "ManagedIdentityCredential")]
    public async Task Without_credentials_the_error_names_the_sources_that_were_tried(string scheme, string source)
    {
        _cloud.Identity.HasMachineIdentity = false;

        Assert.Contains(source, await _cloud.RestoreAsync(scheme, "--list"));
    }

    [Fact]
    public async Task A_node_without_credentials_starts_and_logs_a_warning()
    {
        _cloud.Identity.HasMachineIdentity = false;
        var log = _cloud.WriteFile("node.log", "");

        await using var node = await _cloud.StartLeaderAsync("s3", "--logfile", log);

        await Eventually.Is(() => File.ReadAllText(log).Contains("No usable credentials were found"));
    }

    [Theory]
    [InlineData("s3")]
    [InlineData("azure")]
    public async Task Fixed_keys_cause_no_request_to_a_metadata_service(string scheme)
    {
        _cloud.SetKeys();

        Assert.Contains("No backup was found", await _cloud.RestoreAsync(scheme, "--list"));
        Assert.Equal(0, _cloud.Identity.Requests);
    }

    [Theory]
    [InlineData("s3", "AWS_ACCESS_KEY_ID=half", "Set the environment variable AWS_SECRET_ACCESS_KEY")]
    [InlineData("s3", "AWS_S3_FORCE_PATH_STYLE=maybe", "must be true or false")]
    [InlineData("azure", "AZURE_STORAGE_SERVICE_ENDPOINT=", "Set the environment variable AZURE_STORAGE_CONNECTION_STRING")]
    [InlineData("azure", "AZURE_STORAGE_SERVICE_ENDPOINT=http://127.0.0.1/account", "must be an https:// address")]
    [InlineData("azure", "AZURE_STORAGE_CONNECTION_STRING=hunter2", "is not a valid storage account connection string")]
    public async Task An_incomplete_configuration_fails_without_trying_another_identity(string scheme, string variable, string cause)
    {
        _cloud.Set(variable);

        var error = await _cloud.RestoreAsync(scheme, "--list");

        Assert.Contains(cause, error);
        Assert.DoesNotContain("hunter2", error);
        Assert.Equal(0, _cloud.Identity.Requests);
    }
}
