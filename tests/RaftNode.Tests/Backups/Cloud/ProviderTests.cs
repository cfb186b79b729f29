using Microsoft.AspNetCore.Http;
using TestServers;

namespace RaftNode.Tests.Backups.Cloud;

/// <summary>Tests backups against provider-specific object store behavior and common bucket configurations.</summary>
[Trait("Duration", "Long")]
public sealed class ProviderTests : IAsyncLifetime
{
    private const string Restored = "Restored 1 keys";

    private MockCloud _cloud = null!;

    private MockStore Store => _cloud.Store;

    public async Task InitializeAsync()
    {
        _cloud = await MockCloud.StartAsync();
        _cloud.SetKeys();
    }

    public async Task DisposeAsync() => await _cloud.DisposeAsync();

    [Theory]
    [InlineData("Content-MD5", "AWS_REQUEST_CHECKSUM_CALCULATION=")]
    [NightlyData("x-amz-checksum-crc32", "AWS_REQUEST_CHECKSUM_CALCULATION=when_supported")]
    [InlineData("x-amz-server-side-encryption", "AWS_S3_SSE=AES256")]
    [NightlyData("x-amz-server-side-encryption-aws-kms-key-id", "AWS_S3_SSE_KMS_KEY_ID=alias/backups")]
    public async Task Uploads_have_the_header_that_Object_Lock_or_a_bucket_policy_requires(string header, string variable)
    {
        _cloud.Set(variable);
        Store.Rule = request => HttpMethods.IsPut(request.Method) && !request.Headers.ContainsKey(header) ? (400, "InvalidRequest") : null;

        await AssertRoundTripAsync("s3");
    }

    [Fact]
    public async Task By_default_requests_have_no_checksum_headers_or_chunks()
    {
        Store.Rule = request => request.Headers.Any(header => header.Key.Contains("checksum") || $"{header.Value}".Contains("STREAMING"))
            ? (501, "NotImplemented")
            : null;

        await AssertRoundTripAsync("s3");
    }

    [Theory]
    [InlineData("PathStyleDomainForbidden", "")]
    [InlineData("AccessDenied", "false")]
    [Trait("Tier", "Nightly")]
    public async Task Virtual_hosted_requests_are_used_if_the_provider_requires_them(string code, string forcePathStyle)
    {
        _cloud.Set($"AWS_ENDPOINT_URL=http://{MockCloud.StoreHost}", $"AWS_S3_FORCE_PATH_STYLE={forcePathStyle}");
        Store.Rule = request => request.Host.Host == MockCloud.StoreHost ? (403, code) : null;

        await AssertRoundTripAsync("s3");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_provider_without_ListObjectsV2_is_listed_completely(bool rejectsIt)
    {
        Store.HasOnlyListV1 = true;
        Store.Rule = request => rejectsIt && request.Query.ContainsKey("list-type") ? (501, "NotImplemented") : null;

        await AssertRoundTripAsync("s3");
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task A_private_CA_is_named_as_the_cause_until_the_bundle_has_it()
    {
        using var other = new Certificates();
        _cloud.Set($"AWS_ENDPOINT_URL={_cloud.Https}");
        Assert.Matches("is not trusted.*set AWS_CA_BUNDLE", await _cloud.RestoreAsync("s3"));

        _cloud.Set($"AWS_CA_BUNDLE={other.AuthorityFile}");
        Assert.Contains("is not trusted", await _cloud.RestoreAsync("s3"));

        _cloud.Set($"AWS_CA_BUNDLE={other.AuthorityFile}.missing");
        Assert.Matches("AWS_CA_BUNDLE .* cannot be read", await _cloud.RestoreAsync("s3"));

        _cloud.Set($"AWS_CA_BUNDLE={_cloud.Certificates.AuthorityFile}");
        await AssertRoundTripAsync("s3");

        _cloud.Set($"AWS_ENDPOINT_URL={_cloud.Https.Replace("127.0.0.1", "localhost")}", "no_proxy=127.0.0.1,localhost");
        Assert.Contains("is not valid for localhost", await _cloud.RestoreAsync("s3"));
    }

    [Fact]
    public async Task A_private_CA_on_Azure_is_named_as_the_cause()
    {
        _cloud.Set($"AZURE_STORAGE_CONNECTION_STRING=AccountName=account;AccountKey=hunter2A;BlobEndpoint={_cloud.Https}/account");

        Assert.Matches("certificate chain.*SSL_CERT_FILE", await _cloud.RestoreAsync("azure"));
    }

    [Theory]
    [InlineData("s3")]
    [InlineData("azure")]
    public async Task Damage_shows_in_the_status_until_the_store_accepts_the_repair(string scheme)
    {
        await using var leader = await _cloud.StartLeaderAsync(scheme);
        await BackUpAsync(leader);
        await BackUpAsync(leader);

        Store.Corrupts = "snapshot-";
        Array.ForEach([.. Store.Objects.Keys], Store.Corrupt);
        await RaftGroupServers.SendAsync(leader, "RAFT.BACKUP");
        Assert.Matches("(?s)backup_status:failing.*backup_problem:The object .* is corrupt", await InfoAsync(leader));

        Store.Corrupts = null;
        await Eventually.Is(async () => await IsHealthyAfterBackupAsync(leader), TimeSpan.FromSeconds(60));
        Assert.Contains(Restored, await _cloud.RestoreAsync(scheme));
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task A_snapshot_that_stays_unreadable_is_replaced()
    {
        await using var leader = await _cloud.StartLeaderAsync("s3");
        await BackUpAsync(leader);
        var archived = Store.Objects.Keys.Single(name => name.Contains("snapshot-"));

        Store.Rule = request => request.Path.Value!.EndsWith(archived, StringComparison.Ordinal) ? (403, "InvalidObjectState") : null;
        await BackUpAsync(leader);
        Assert.Matches("(?s)backup_status:failing.*InvalidObjectState", await InfoAsync(leader));

        await Eventually.Is(async () => await IsHealthyAfterBackupAsync(leader), TimeSpan.FromSeconds(60));
        Assert.Contains(Restored, await _cloud.RestoreAsync("s3"));
    }

    [Fact]
    public async Task A_store_that_rejects_deletions_is_reported_and_the_backup_continues()
    {
        Store.Rule = request => HttpMethods.IsDelete(request.Method) ? (409, "BlobImmutableDueToPolicy") : null;
        await using var leader = await _cloud.StartLeaderAsync(
            "azure", "--raft.backup-interval", "200ms", "--raft.backup-snapshot-interval", "1s", "--raft.backup-retention", "1ms");

        await Eventually.Is(async () => (await InfoAsync(leader)).Contains("HTTP 409 BlobImmutableDueToPolicy"));
        await BackUpAsync(leader);

        Store.Rule = _ => null;
        await Eventually.Is(async () => await IsHealthyAfterBackupAsync(leader));
    }

    private static async Task BackUpAsync(RaftNodeProcess leader) =>
        Assert.EndsWith("Z", (await RaftGroupServers.SendAsync(leader, "RAFT.BACKUP")).AsString());

    private static async Task<string> InfoAsync(RaftNodeProcess leader) =>
        (await RaftGroupServers.SendAsync(leader, "INFO", "backup")).AsString();

    private static async Task<bool> IsHealthyAfterBackupAsync(RaftNodeProcess leader)
    {
        await BackUpAsync(leader);
        return (await InfoAsync(leader)).Contains("backup_status:ok");
    }

    private async Task AssertRoundTripAsync(string scheme)
    {
        await using (var leader = await _cloud.StartLeaderAsync(scheme))
        {
            await BackUpAsync(leader);
            await BackUpAsync(leader);
        }

        Assert.Contains(Restored, await _cloud.RestoreAsync(scheme));
    }
}
