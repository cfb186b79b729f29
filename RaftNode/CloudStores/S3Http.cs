using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Amazon.Runtime;
using RaftNode.Backups.Stores;
using RaftNode.Network.Tls.Files;

namespace RaftNode.CloudStores;

/// <summary>Creates HTTP clients for the AWS SDK that honor <c>AWS_CA_BUNDLE</c>, which the SDK itself ignores.</summary>
internal sealed class S3Http(StoreVariables variables) : HttpClientFactory
{
    private const string CaBundle = "AWS_CA_BUNDLE";
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    public override HttpClient CreateHttpClient(IClientConfig clientConfig)
    {
        var sockets = new SocketsHttpHandler
        {
            AllowAutoRedirect = clientConfig.AllowAutoRedirect,
            SslOptions = { RemoteCertificateValidationCallback = Validate },
        };

        // S3 calls time out through their cancellation tokens. The credential chain doesn't pass a token, so keep the client timeout for
        // it.
        var client = new HttpClient(new ETagRemover { InnerHandler = sockets });
        client.Timeout = clientConfig.Timeout ?? client.Timeout;
        return client;
    }

    /// <summary>
    /// Returns a cache key that lets the SDK reuse one HTTP client, even though it creates a new STS client each time it refreshes
    /// credentials.
    /// </summary>
    public override string GetConfigUniqueString(IClientConfig clientConfig) =>
        $"{clientConfig.ServiceId} {clientConfig.AllowAutoRedirect}";

    /// <summary>
    /// Validates the server certificate against the system CAs and the CA bundle. Throws instead of returning false so that the reason is
    /// reported.
    /// </summary>
    private bool Validate(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (errors == SslPolicyErrors.None)
        {
            return true;
        }

        if (errors != SslPolicyErrors.RemoteCertificateChainErrors || certificate is not X509Certificate2 leaf || chain is null)
        {
            throw new AuthenticationException($"The server's certificate is not valid for {((SslStream)sender).TargetHostName}: {errors}");
        }

        if (variables.Find(CaBundle) is not { } path)
        {
            throw new AuthenticationException($"{Describe(leaf, chain)}. For a private CA, set {CaBundle} to its PEM file");
        }

        // Read the file for each connection, so that an updated bundle takes effect without a restart.
        using var custom = new X509Chain
        {
            ChainPolicy = { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck },
        };
        custom.ChainPolicy.CustomTrustStore.AddRange(PemFile.Read(CaBundle, "", path).Certificates());
        custom.ChainPolicy.ExtraStore.AddRange(chain.ChainPolicy.ExtraStore);
        custom.ChainPolicy.ApplicationPolicy.Add(new Oid(ServerAuthentication));
        return custom.Build(leaf) ? true : throw new AuthenticationException($"{Describe(leaf, custom)}. {CaBundle} is {path}");
    }

    private static string Describe(X509Certificate2 leaf, X509Chain chain) =>
        $"The server's certificate, issued by {leaf.Issuer}, is not trusted: "
        + string.Join(", ", chain.ChainStatus.Select(status => $"{status.Status} ({status.StatusInformation.Trim()})"));

    /// <summary>Removes the ETag header so that the SDK doesn't compare it with an MD5 hash.</summary>
    /// <remarks>
    /// Some providers use other kinds of ETag, and a mismatch would look like a failed download instead of a corrupt object. Uploads
    /// include a checksum, and each object contains its own.
    /// </remarks>
    private sealed class ETagRemover : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            response.Headers.Remove("ETag");
            return response;
        }
    }
}
