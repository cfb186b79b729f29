using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using RaftNode.Backups.Stores;

namespace RaftNode.CloudStores;

/// <summary>
/// Stores backup objects in an Amazon S3 or S3-compatible bucket. Only the S3 types reference the AWS SDK, so the SDK is loaded only when
/// this store is used.
/// </summary>
internal sealed class S3Store : IObjectStore
{
    /// <summary>The name suffix of Amazon S3 directory buckets, which don't support Content-MD5.</summary>
    private const string DirectoryBucketSuffix = "--x-s3";

    /// <summary>
    /// The error codes that providers return when they require virtual-hosted addressing instead of path-style addressing.
    /// </summary>
    private static readonly string[] PathStyleErrors =
    [
        "InvalidPathAccess", "PathStyleDomainForbidden", "PathStyleRequestNotAllowed", "SecondLevelDomainForbidden",
        "VirtualHostDomainRequired",
    ];

    private readonly string _bucket;
    private readonly S3Credentials _credentials;
    private readonly S3Options _options;
    private readonly AmazonS3Client _configured;

    /// <summary>The client for virtual-hosted requests, which is created when the provider rejects a path-style request.</summary>
    private readonly Lazy<AmazonS3Client> _virtualHosted;

    public S3Store(string bucket, StoreVariables variables)
    {
        // This setting is global because it must also reach the STS client that the credential chain creates.
        AWSConfigs.HttpClientFactory = new S3Http(variables);
        (_bucket, _credentials) = (bucket, new S3Credentials(variables));
        _options = new S3Options(variables, mayUseInstanceMetadata: _credentials.UsesChain);
        _configured = new AmazonS3Client(_credentials, _options.CreateConfig(_options.ForcePathStyle));
        _virtualHosted = new(() => new AmazonS3Client(_credentials, _options.CreateConfig(forcePathStyle: false)));
    }

    public IEnumerable<string?> Secrets => _credentials.Secrets;

    public Task AuthenticateAsync(CancellationToken token) => _credentials.GetCredentialsAsync().WaitAsync(token);

    public string? GetErrorDetail(Exception exception) =>
        exception is AmazonServiceException { StatusCode: >= HttpStatusCode.OK } failed
            ? $"HTTP {(int)failed.StatusCode} {failed.ErrorCode}"
            : null;

    /// <summary>
    /// Uploads an object in a single request with a checksum. Object Lock requires the checksum, and many providers don't support chunked
    /// encoding.
    /// </summary>
    [SuppressMessage("Security", "CA5351", Justification = "The S3 protocol uses Content-MD5 to detect transmission errors.")]
    public Task PutAsync(string name, ArraySegment<byte> bytes, CancellationToken token) => SendAsync(client => client.PutObjectAsync(
        new PutObjectRequest
        {
            BucketName = _bucket,
            Key = name,
            InputStream = new MemoryStream(bytes.Array!, bytes.Offset, bytes.Count, writable: false),
            UseChunkEncoding = false,
            MD5Digest = _options.SendsCrc || _bucket.EndsWith(DirectoryBucketSuffix, StringComparison.Ordinal)
                ? null
                : Convert.ToBase64String(MD5.HashData(bytes)),
            ServerSideEncryptionMethod = _options.Encryption is { } method ? new ServerSideEncryptionMethod(method) : null,
            ServerSideEncryptionKeyManagementServiceKeyId = _options.KmsKeyId,
        },
        token));

    public async Task<Stream?> OpenReadAsync(string name, CancellationToken token)
    {
        try
        {
            return (await SendAsync(client => client.GetObjectAsync(_bucket, name, token))).ResponseStream;
        }
        catch (AmazonS3Exception exception) when (exception.ErrorCode == "NoSuchKey")
        {
            return null;
        }
    }

    public async IAsyncEnumerable<StoredObject> ListAsync(string prefix, [EnumeratorCancellation] CancellationToken token)
    {
        var page = await ListFirstPageAsync(prefix, token);
        while (true)
        {
            foreach (var found in page.Objects)
            {
                yield return new StoredObject(found.Key, found.LastModified is { } time ? new DateTimeOffset(time) : null);
            }

            if (page.Next is null)
            {
                break;
            }

            page = await page.Next();
        }
    }

    public Task DeleteAsync(string name, CancellationToken token) => SendAsync(client => client.DeleteObjectAsync(_bucket, name, token));

    public void Dispose()
    {
        _configured.Dispose();
        if (_virtualHosted.IsValueCreated)
        {
            _virtualHosted.Value.Dispose();
        }
    }

    private async Task<Page> ListFirstPageAsync(string prefix, CancellationToken token)
    {
        try
        {
            return await ListV2Async(prefix, continuation: null, token);
        }
        catch (AmazonS3Exception exception) when (exception.StatusCode == HttpStatusCode.NotImplemented)
        {
            return await ListV1Async(prefix, marker: null, token);
        }
    }

    /// <summary>
    /// Lists one page with ListObjectsV2. A provider that doesn't support V2 can reply in the V1 format, which has no continuation token,
    /// so the next page then uses V1.
    /// </summary>
    private async Task<Page> ListV2Async(string prefix, string? continuation, CancellationToken token)
    {
        var request = new ListObjectsV2Request { BucketName = _bucket, Prefix = prefix, ContinuationToken = continuation };
        var response = await SendAsync(client => client.ListObjectsV2Async(request, token));
        return new Page(response.S3Objects ?? [], response switch
        {
            { NextContinuationToken: [_, ..] next, IsTruncated: not false } => () => ListV2Async(prefix, next, token),
            { IsTruncated: true } => () => ListV1Async(prefix, response.S3Objects?.LastOrDefault()?.Key, token),
            _ => null,
        });
    }

    private async Task<Page> ListV1Async(string prefix, string? marker, CancellationToken token)
    {
        var request = new ListObjectsRequest { BucketName = _bucket, Prefix = prefix, Marker = marker };
        var response = await SendAsync(client => client.ListObjectsAsync(request, token));
        return new Page(response.S3Objects ?? [], response switch
        {
            { IsTruncated: not true } => null,
            { NextMarker: [_, ..] next } when next != marker => () => ListV1Async(prefix, next, token),
            _ => throw new IOException("The store returned a truncated listing without a continuation token or marker"),
        });
    }

    private async Task<T> SendAsync<T>(Func<AmazonS3Client, Task<T>> send)
    {
        try
        {
            return await send(_virtualHosted.IsValueCreated ? _virtualHosted.Value : _configured);
        }
        catch (AmazonS3Exception exception) when (_options.ForcePathStyle is null && PathStyleErrors.Contains(exception.ErrorCode))
        {
            return await send(_virtualHosted.Value);
        }
    }

    /// <summary>Holds one page of a listing and a function that fetches the next page, if there is one.</summary>
    private sealed record Page(List<S3Object> Objects, Func<Task<Page>>? Next);
}
