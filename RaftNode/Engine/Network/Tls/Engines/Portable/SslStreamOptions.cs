using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using RaftNode.Network.Tls.Files;

namespace RaftNode.Network.Tls.Engines.Portable;

/// <summary>
/// Builds <see cref="SslStream"/> authentication options from the TLS settings and certificates. The caller's callback receives the reason
/// when a certificate is rejected.
/// </summary>
internal sealed class SslStreamOptions(TlsCredentials credentials)
{
    private readonly SslStreamCertificateContext _server = CreateContext(credentials.Server, credentials);
    private readonly SslStreamCertificateContext _client = CreateContext(credentials.Client, credentials);
    private readonly SslProtocols _protocols = GetProtocols(credentials.Settings);

    /// <summary>Rejects TLS settings that <see cref="SslStream"/> can't enforce.</summary>
    /// <exception cref="TlsException">A setting requires OpenSSL.</exception>
    public static void CheckSupport(TlsSettings settings)
    {
        var setting = settings.Ciphers is not ("" or "DEFAULT") ? "tls-ciphers"
            : settings.CipherSuites.Length > 0 ? "tls-ciphersuites"
            : settings.DhParametersFile.Length > 0 ? "tls-dh-params-file"
            : GetProtocols(settings) == SslProtocols.None ? "this value of tls-protocols"
            : null;
        if (setting is not null)
        {
            throw new TlsException($"{setting} requires OpenSSL 3 on Linux. Remove the setting to use the system defaults");
        }
    }

    public SslServerAuthenticationOptions CreateServerOptions(TlsRole role, Action<string> onRejected) => new()
    {
        ServerCertificateContext = _server,
        ClientCertificateRequired = role.GetCertificateMode(credentials.Settings) != ClientCertificates.NotRequested,
        EnabledSslProtocols = _protocols,
        AllowRenegotiation = false,

        // Don't resume sessions that use client certificates. .NET validates the chain again, but the intermediate certificates are
        // missing.
        AllowTlsResume = credentials.Settings.CachesSessions
            && role.GetCertificateMode(credentials.Settings) == ClientCertificates.NotRequested,
        CertificateChainPolicy = CreatePolicy(role),
        RemoteCertificateValidationCallback = CreateValidator(role, onRejected),
    };

    public SslClientAuthenticationOptions CreateClientOptions(TlsRole role, string serverName, Action<string> onRejected) => new()
    {
        TargetHost = serverName,
        ClientCertificateContext = _client,
        EnabledSslProtocols = _protocols,
        AllowRenegotiation = false,
        AllowTlsResume = false,
        CertificateChainPolicy = CreatePolicy(role),
        RemoteCertificateValidationCallback = CreateValidator(role, onRejected),
    };

    private static SslProtocols GetProtocols(TlsSettings settings) =>
        (settings.MinorVersions().Contains(2) ? SslProtocols.Tls12 : SslProtocols.None)
        | (settings.MinorVersions().Contains(3) && !OperatingSystem.IsMacOS() ? SslProtocols.Tls13 : SslProtocols.None);

    /// <summary>
    /// Creates the certificate context for an identity. Windows can't use an ephemeral in-memory key, so the certificate is round-tripped
    /// through PKCS #12 there.
    /// </summary>
    private static SslStreamCertificateContext CreateContext(TlsIdentity identity, TlsCredentials credentials) =>
        SslStreamCertificateContext.Create(
            OperatingSystem.IsWindows()
                ? X509CertificateLoader.LoadPkcs12(identity.Certificate.Export(X509ContentType.Pkcs12), password: null)
                : identity.Certificate,
            [.. identity.Chain, .. credentials.CaCertificates],
            offline: true);

    /// <summary>
    /// Creates the certificate chain policy. Revocation checks and certificate downloads are disabled, because validation runs on the event
    /// loop.
    /// </summary>
    private X509ChainPolicy CreatePolicy(TlsRole role)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
            VerificationFlags = role == TlsRole.AcceptsNode ? X509VerificationFlags.IgnoreWrongUsage : X509VerificationFlags.NoFlag,
        };
        policy.CustomTrustStore.AddRange(role.IsOutgoing() ? credentials.ServerCaCertificates : credentials.ClientCaCertificates);
        return policy;
    }

    private RemoteCertificateValidationCallback CreateValidator(
        TlsRole role, Action<string> onRejected) => (_, certificate, chain, errors) =>
    {
        var error = certificate is not X509Certificate2 presented
            ? role.GetCertificateMode(credentials.Settings) == ClientCertificates.Required ? TlsErrors.NoCertificate : null
            : errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors)
                ? TlsErrors.Untrusted(string.Join(", ", chain!.ChainStatus.Select(status => status.StatusInformation.Trim())))
                : role == TlsRole.DialsNode ? credentials.ValidatePeerName(presented) : null;
        if (error is not null)
        {
            onRejected(error);
        }

        return error is null;
    };
}
