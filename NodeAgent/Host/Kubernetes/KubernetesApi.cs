using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using NodeAgent.Host.Common;
using NodeAgent.Host.Network;

namespace NodeAgent.Host.Kubernetes;

/// <summary>Holds what a StatefulSet declares.</summary>
/// <param name="Size">The number of pods, which is 0 if the StatefulSet is being deleted.</param>
/// <param name="ReplicasPerShard">The number of replicas of each primary in a cluster; otherwise, 0.</param>
internal sealed record StatefulSet(int Size, int ReplicasPerShard);

/// <summary>Sends the sidecar's requests to the Kubernetes API. It's used on one thread.</summary>
/// <param name="server">The address of the API server.</param>
/// <param name="account">The directory with the files token, ca.crt and namespace. The kubelet can replace them at any time.</param>
/// <param name="log">Writes a message to the sidecar's log.</param>
internal sealed class KubernetesApi(Uri server, string account, Action<string> log) : IDisposable
{
    /// <summary>The maximum size of a response, which is more than the API stores for one object.</summary>
    private const int MaxResponseBytes = 4 * 1024 * 1024;

    private HttpClient? _client;
    private string? _authority;

    /// <summary>Gets the time for a request. A node waits for two of them before it stops.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(4);

    private string Namespace => field ??= File.ReadAllText(Path.Combine(account, "namespace")).Trim();

    /// <summary>Returns the status of the response, or null if there is none, and the StatefulSet if it could be read.</summary>
    public async Task<(HttpStatusCode? Status, StatefulSet? Group)> GetStatefulSetAsync(string name)
    {
        var (status, body) = await SendAsync(HttpMethod.Get, $"/apis/apps/v1/namespaces/{Namespace}/statefulsets/{name}", null);
        var group = status == HttpStatusCode.OK ? Parse(body) : null;
        if (status == HttpStatusCode.OK && group is null)
        {
            log("the StatefulSet in the response has no size");
        }

        return (status, group);
    }

    /// <summary>Points a Service at one pod, and returns whether that succeeded.</summary>
    public async Task<bool> SelectPodAsync(string service, string pod)
    {
        var patch = $$"""{"spec":{"selector":{"statefulset.kubernetes.io/pod-name":"{{JsonEncodedText.Encode(pod)}}"}""" + "}}";
        using var content = new StringContent(patch);
        content.Headers.ContentType = new("application/merge-patch+json");
        var (status, _) = await SendAsync(HttpMethod.Patch, $"/api/v1/namespaces/{Namespace}/services/{service}", content);
        return status == HttpStatusCode.OK;
    }

    public void Dispose() => _client?.Dispose();

    private static StatefulSet? Parse(byte[] json)
    {
        try
        {
            using var document = JsonDocument.Parse(json);
            var metadata = Get(document.RootElement, "metadata");
            var replicas = Get(Get(metadata, "annotations"), "redis-topologies/replicas-per-shard").ToString();
            return Get(Get(document.RootElement, "spec"), "replicas") is { ValueKind: JsonValueKind.Number } size
                ? new(
                    Get(metadata, "deletionTimestamp").ValueKind == JsonValueKind.String ? 0 : size.GetInt32(),
                    int.TryParse(replicas, NumberStyles.None, null, out var count) ? count : 0)
                : null;
        }
        catch (Exception exception) when (exception is JsonException or FormatException)
        {
            return null;
        }

        static JsonElement Get(JsonElement parent, string name) =>
            parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out var value) ? value : default;
    }

    private async Task<(HttpStatusCode? Status, byte[] Body)> SendAsync(HttpMethod method, string path, HttpContent? content)
    {
        try
        {
            using var request = new HttpRequestMessage(method, new Uri(server, path)) { Content = content };
            request.Headers.Authorization = new("Bearer", SmallFile.TryRead(Path.Combine(account, "token")));
            using var response = await GetClient().SendAsync(request);
            if (response.StatusCode != HttpStatusCode.OK)
            {
                log($"the request for {path} failed with status {(int)response.StatusCode}");
            }

            return (response.StatusCode, await response.Content.ReadAsByteArrayAsync());
        }
        catch (Exception exception) when (exception is HttpRequestException or CryptographicException || Tcp.IsFailure(exception))
        {
            log($"the request for {path} failed, because the API is unreachable: {exception.GetBaseException().Message}");
            return (null, []);
        }
    }

    private HttpClient GetClient()
    {
        var authority = SmallFile.TryRead(Path.Combine(account, "ca.crt")) ?? "";
        if (_client is null || authority != _authority)
        {
            X509Certificate2Collection authorities = [];
            authorities.ImportFromPem(authority);
            var handler = new SocketsHttpHandler
            {
                UseProxy = false,
                UseCookies = false,
                AllowAutoRedirect = false,
                ConnectTimeout = RequestTimeout,
                SslOptions = { CertificateChainPolicy = Tcp.Trust(authorities) },
            };
            _client?.Dispose();
            _client = new(handler) { Timeout = RequestTimeout, MaxResponseContentBufferSize = MaxResponseBytes };
            _authority = authority;
        }

        return _client;
    }
}
