using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using RaftNode.Network.Tls.Files;

namespace RaftNode.Network.Tls.Engines.Portable;

/// <summary>The settings and certificates as options of <see cref="SslStream"/>. The callbacks get the reason for a refusal.</summary>
internal sealed class SslStreamOptions(TlsCredentials credentials)
{
    private readonly SslStreamCertificateContext _server = ContextOf(credentials.Server, credentials);
    private readonly SslStreamCertificateContext _client = ContextOf(credentials.Client, credentials);
    private readonly SslProtocols _protocols = ProtocolsOf(credentials.Settings);

    /// <summary>Refuses the restrictions that the runtime cannot keep.</summary>
    /// <exception cref="TlsException">A setting needs OpenSSL.</exception>
    public static void CheckSupport(TlsSettings settings)
    {
        var setting = settings.Ciphers is not ("" or "DEFAULT") ? "tls-ciphers"
            : settings.CipherSuites.Length > 0 ? "tls-ciphersuites"
            : settings.DhParametersFile.Length > 0 ? "tls-dh-params-file"
            : ProtocolsOf(settings) == SslProtocols.None ? "this value of tls-protocols"
            : null;
        if (setting is not null)
        {
            throw new TlsException($"{setting} needs OpenSSL 3 on Linux. Leave it out, and the system chooses");
        }
    }

    public SslServerAuthenticationOptions ForAccepting(TlsRole role, Action<string> refused) => new()
    {
        ServerCertificateContext = _server,
        ClientCertificateRequired = role.Demand(credentials.Settings) != ClientCertificates.NotAsked,
        EnabledSslProtocols = _protocols,
        AllowRenegotiation = false,

        // A resumed session lacks the client's intermediate certificates, and the runtime checks the chain again.
        AllowTlsResume = credentials.Settings.CachesSessions && role.Demand(credentials.Settings) == ClientCertificates.NotAsked,
        CertificateChainPolicy = PolicyOf(role),
        RemoteCertificateValidationCallback = Validation(role, refused),
    };

    public SslClientAuthenticationOptions ForDialing(TlsRole role, string serverName, Action<string> refused) => new()
    {
        TargetHost = serverName,
        ClientCertificateContext = _client,
        EnabledSslProtocols = _protocols,
        AllowRenegotiation = false,
        AllowTlsResume = false,
        CertificateChainPolicy = PolicyOf(role),
        RemoteCertificateValidationCallback = Validation(role, refused),
    };

    private static SslProtocols ProtocolsOf(TlsSettings settings) =>
        (settings.MinorVersions().Contains(2) ? SslProtocols.Tls12 : SslProtocols.None)
        | (settings.MinorVersions().Contains(3) && !OperatingSystem.IsMacOS() ? SslProtocols.Tls13 : SslProtocols.None);

    /// <summary>Windows cannot use a key that exists only in memory, which the detour through PKCS #12 mends.</summary>
    private static SslStreamCertificateContext ContextOf(TlsIdentity identity, TlsCredentials credentials) =>
        SslStreamCertificateContext.Create(
            OperatingSystem.IsWindows()
                ? X509CertificateLoader.LoadPkcs12(identity.Certificate.Export(X509ContentType.Pkcs12), password: null)
                : identity.Certificate,
            [.. identity.Chain, .. credentials.Authorities],
            offline: true);

    /// <summary>The check must not use the network, since it runs on the event loop.</summary>
    private X509ChainPolicy PolicyOf(TlsRole role)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
            VerificationFlags = role == TlsRole.AcceptsMember ? X509VerificationFlags.IgnoreWrongUsage : X509VerificationFlags.NoFlag,
        };
        policy.CustomTrustStore.AddRange(role.IsOutgoing() ? credentials.ServerAuthorities : credentials.ClientAuthorities);
        return policy;
    }

    private RemoteCertificateValidationCallback Validation(TlsRole role, Action<string> refused) => (_, certificate, chain, errors) =>
    {
        var problem = certificate is not X509Certificate2 shown
            ? role.Demand(credentials.Settings) == ClientCertificates.Required ? TlsProblems.NoCertificate : null
            : errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors)
                ? TlsProblems.Untrusted(string.Join(", ", chain!.ChainStatus.Select(status => status.StatusInformation.Trim())))
                : role == TlsRole.DialsMember ? credentials.MemberProblem(shown) : null;
        if (problem is not null)
        {
            refused(problem);
        }

        return problem is null;
    };
}
