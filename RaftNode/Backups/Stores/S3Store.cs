using System.Runtime.CompilerServices;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace RaftNode.Backups.Stores;

/// <summary>A bucket of S3 or of a compatible store. No other type names the client package, so it is loaded only for this store.</summary>
internal sealed class S3Store : IObjectStore
{
    /// <summary>The region that stores without regions expect in signatures.</summary>
    private const string UsualRegion = "us-east-1";

    /// <summary>A restore survives a hiccup, and a failure is still reported within seconds.</summary>
    private const int Retries = 2;

    private readonly AmazonS3Client _client;
    private readonly string _bucket;

    public S3Store(string bucket, StoreVariables variables)
    {
        var (key, secret) = (variables.Require(StoreVariables.AccessKey), variables.Require(StoreVariables.SecretKey));
        var region = variables.Find("AWS_REGION") ?? variables.Find("AWS_DEFAULT_REGION");

        // Many compatible stores refuse the trailing checksums that the client sends by default.
        var settings = new AmazonS3Config
        {
            MaxErrorRetry = Retries,
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        if ((variables.FindUrl("AWS_ENDPOINT_URL_S3") ?? variables.FindUrl("AWS_ENDPOINT_URL")) is { } endpoint)
        {
            (settings.ServiceURL, settings.ForcePathStyle, settings.AuthenticationRegion) = (endpoint, true, region ?? UsualRegion);
        }
        else
        {
            settings.RegionEndpoint = RegionEndpoint.GetBySystemName(
                region ?? throw new IOException("Set the environment variable AWS_REGION, or AWS_ENDPOINT_URL for a compatible store"));
        }

        AWSCredentials credentials = variables.Find(StoreVariables.SessionToken) is { } session
            ? new SessionAWSCredentials(key, secret, session)
            : new BasicAWSCredentials(key, secret);
        (_client, _bucket) = (new AmazonS3Client(credentials, settings), bucket);
    }

    public Task PutAsync(string name, byte[] bytes, CancellationToken token) => _client.PutObjectAsync(
        new PutObjectRequest { BucketName = _bucket, Key = name, InputStream = new MemoryStream(bytes), UseChunkEncoding = false }, token);

    public async Task<byte[]> GetAsync(string name, CancellationToken token)
    {
        using var response = await _client.GetObjectAsync(_bucket, name, token);
        using var bytes = new MemoryStream();
        await response.ResponseStream.CopyToAsync(bytes, token);
        return bytes.ToArray();
    }

    public async IAsyncEnumerable<string> ListAsync(string folder, [EnumeratorCancellation] CancellationToken token)
    {
        var pages = _client.Paginators.ListObjectsV2(new ListObjectsV2Request { BucketName = _bucket, Prefix = folder });
        await foreach (var found in pages.S3Objects.WithCancellation(token))
        {
            yield return found.Key;
        }
    }

    public Task DeleteAsync(string name, CancellationToken token) => _client.DeleteObjectAsync(_bucket, name, token);

    public void Dispose() => _client.Dispose();
}
