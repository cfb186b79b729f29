using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;

namespace RaftNode.Tests.Backups.Cloud;

/// <summary>Mocks an S3 bucket and an Azure container, both named <c>backups</c> and backed by the same objects.</summary>
internal sealed class MockStore
{
    /// <summary>The number of objects per listing page. It is small so that listings exercise pagination.</summary>
    private const int PageSize = 2;

    public ConcurrentDictionary<string, MockObject> Objects { get; } = new();

    /// <summary>
    /// Gets or sets a provider-specific rule that returns the error for a rejected request, or null to accept the request.
    /// </summary>
    public Func<HttpRequest, (int Status, string Code)?> Rule { get; set; } = _ => null;

    /// <summary>Gets or sets a value indicating whether S3 listings ignore the ListObjectsV2 parameters.</summary>
    public bool HasOnlyListV1 { get; set; }

    /// <summary>Gets or sets a name fragment. The store corrupts every uploaded object whose name contains it.</summary>
    public string? Corrupts { get; set; }

    /// <summary>Gets the Authorization header and query string of the most recent request.</summary>
    public string LastAuthorization { get; private set; } = "";

    public void Corrupt(string name) => Objects[name].Bytes[0] ^= 1;

    [SuppressMessage("Security", "CA5351", Justification = "The S3 protocol uses MD5.")]
    public async Task ServeAsync(HttpContext call)
    {
        var (request, response) = (call.Request, call.Response);
        using var body = new MemoryStream();
        await request.Body.CopyToAsync(body);
        var (isAzure, md5) = (request.Headers.ContainsKey("x-ms-version"), MD5.HashData(body.ToArray()));
        var name = request.Path.Value!.Split("/backups", 2)[^1].TrimStart('/');
        LastAuthorization = $"{request.Headers.Authorization} {request.QueryString}";
        if (Rule(request) is var (status, code))
        {
            await FailAsync(call, status, code);
        }
        else if (request.Headers.ContentMD5 is [var sent] && sent != Convert.ToBase64String(md5))
        {
            await FailAsync(call, StatusCodes.Status400BadRequest, "BadDigest");
        }
        else if (HttpMethods.IsPut(request.Method))
        {
            var bytes = Corrupts is { } part && name.Contains(part) ? [0, .. body.ToArray()] : body.ToArray();
            Objects[name] = new MockObject(bytes, TimeProvider.System.GetUtcNow(), $"\"{Convert.ToHexStringLower(md5)}\"");
            (response.StatusCode, response.Headers.ETag) = (isAzure ? 201 : 200, Objects[name].ETag);
        }
        else if (HttpMethods.IsDelete(request.Method))
        {
            Objects.TryRemove(name, out _);
            response.StatusCode = isAzure ? 202 : 204;
        }
        else if (name.Length == 0)
        {
            await response.WriteAsync(List(request.Query, isAzure));
        }
        else if (Objects.TryGetValue(name, out var found))
        {
            (response.ContentLength, response.Headers.ETag) = (found.Bytes.Length, found.ETag);
            await response.Body.WriteAsync(found.Bytes);
        }
        else
        {
            await FailAsync(call, StatusCodes.Status404NotFound, isAzure ? "BlobNotFound" : "NoSuchKey");
        }
    }

    /// <summary>Sends an error response that echoes the request's tokens, as some real stores do.</summary>
    private static Task FailAsync(HttpContext call, int status, string code)
    {
        var headers = call.Request.Headers;
        (call.Response.StatusCode, call.Response.ContentType, call.Response.Headers["x-ms-error-code"]) = (status, "application/xml", code);
        return call.Response.WriteAsync(
            $"<Error><Code>{code}</Code><Message>Rejected {headers.Authorization} {headers["x-amz-security-token"]}</Message></Error>");
    }

    private string List(IQueryCollection query, bool isAzure)
    {
        var isV2 = query.ContainsKey("list-type") && !HasOnlyListV1;
        var after = query[isV2 ? "continuation-token" : "marker"].ToString();
        var rest = Objects.ToArray().Where(one => one.Key.StartsWith(query["prefix"].ToString(), StringComparison.Ordinal))
            .Where(one => string.CompareOrdinal(one.Key, after) > 0)
            .OrderBy(one => one.Key, StringComparer.Ordinal)
            .ToList();
        var next = rest.Count > PageSize ? rest[PageSize - 1].Key : null;
        var items = string.Concat(rest.Take(PageSize).Select(one => isAzure
            ? $"<Blob><Name>{one.Key}</Name><Properties><Last-Modified>{one.Value.Modified:R}</Last-Modified></Properties></Blob>"
            : $"<Contents><Key>{one.Key}</Key><LastModified>{one.Value.Modified.UtcDateTime:O}</LastModified></Contents>"));
        var token = isV2 && next is not null ? $"<NextContinuationToken>{next}</NextContinuationToken>" : "";
        return isAzure
            ? $"<EnumerationResults><Blobs>{items}</Blobs><NextMarker>{next}</NextMarker></EnumerationResults>"
            : $"<ListBucketResult><IsTruncated>{(next is null ? "false" : "true")}</IsTruncated>{token}{items}</ListBucketResult>";
    }
}

internal sealed record MockObject(byte[] Bytes, DateTimeOffset Modified, string ETag);
