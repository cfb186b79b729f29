using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.Win32.SafeHandles;
using RaftNode.Network.Tls.Files;
using RedisTopologies.Shared.CertificateFiles;
using static RaftNode.Network.Tls.Engines.OpenSsl.LibSsl;

namespace RaftNode.Network.Tls.Engines.OpenSsl;

/// <summary>
/// Wraps an OpenSSL <c>SSL_CTX</c>. Each connection holds its own native reference, so the finalizer can safely release a context that has
/// been replaced.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed unsafe class OpenSslContext : SafeHandleZeroOrMinusOneIsInvalid
{
    // These values are defined in openssl/ssl.h.
    private const int SetMode = 33;
    private const int SetCacheSize = 42;
    private const int SetCacheMode = 44;
    private const int AddChainCertificate = 89;
    private const int BuildChain = 105;
    private const int SetAutomaticDh = 118;

    private const int ModeNoAutomaticChain = 0x8;
    private const int ModeReleaseBuffers = 0x10;
    private const int ServerCacheMode = 0x2;
    private const int ChainWithoutRoot = 0x2;
    private const int ChainMayBeIncomplete = 0x8;

    private const ulong NoTickets = 1 << 14;
    private const ulong ServerPreference = 1 << 22;
    private const ulong NoSsl3 = 1 << 25;
    private const ulong NoRenegotiation = 1 << 30;

    /// <summary>The OpenSSL options that disable TLS 1.0 through 1.3, indexed by minor version.</summary>
    private static readonly ulong[] NoVersion = [1 << 26, 1 << 28, 1 << 27, 1 << 29];

    /// <summary>Creates a context that presents the specified certificate and trusts the specified CAs.</summary>
    /// <exception cref="TlsException">OpenSSL rejected a setting or file.</exception>
    public OpenSslContext(TlsCredentials credentials, TlsIdentity identity, X509Certificate2Collection authorities)
        : base(ownsHandle: true)
    {
        ERR_clear_error();
        SetHandle(SSL_CTX_new(TLS_method()));
        Check(handle, "The OpenSSL configuration");
        SetProtocol(credentials.Settings);
        SetSessions(credentials.Settings);
        SetDhParameters(credentials.Files.DhParameters);
        foreach (var authority in authorities)
        {
            Use(authority, "tls-ca-cert-file", native => X509_STORE_add_cert(SSL_CTX_get_cert_store(handle), native));
        }

        SetIdentity(identity);
        ERR_clear_error();
    }

    protected override bool ReleaseHandle()
    {
        SSL_CTX_free(handle);
        return true;
    }

    private void SetProtocol(TlsSettings settings)
    {
        SSL_CTX_ctrl(handle, SetMode, ModeReleaseBuffers | ModeNoAutomaticChain, 0);
        SSL_CTX_set_options(handle, NoSsl3 | NoRenegotiation | (settings.PrefersServerCiphers ? ServerPreference : 0));
        foreach (var minor in Enumerable.Range(0, NoVersion.Length).Except(settings.MinorVersions()))
        {
            SSL_CTX_set_options(handle, NoVersion[minor]);
        }

        if (settings.Ciphers.Length > 0)
        {
            Check(SSL_CTX_set_cipher_list(handle, settings.Ciphers), "tls-ciphers");
        }

        if (settings.CipherSuites.Length > 0)
        {
            Check(SSL_CTX_set_ciphersuites(handle, settings.CipherSuites), "tls-ciphersuites");
        }
    }

    private void SetSessions(TlsSettings settings)
    {
        SSL_CTX_ctrl(handle, SetCacheMode, settings.CachesSessions ? ServerCacheMode : 0, 0);
        SSL_CTX_ctrl(handle, SetCacheSize, settings.SessionCacheSize, 0);
        SSL_CTX_set_timeout(handle, settings.SessionSeconds);
        SSL_CTX_set_options(handle, settings.CachesSessions ? 0 : NoTickets);

        // One session ticket is enough to resume the next connection. OpenSSL's second ticket is meant for browsers and slows down each
        // handshake.
        _ = SSL_CTX_set_num_tickets(handle, settings.CachesSessions ? 1u : 0u);
    }

    private void SetDhParameters(TlsFile? file)
    {
        if (file is null)
        {
            SSL_CTX_ctrl(handle, SetAutomaticDh, 1, 0);
            return;
        }

        var text = Encoding.ASCII.GetBytes(file.Text + "\n");
        fixed (byte* bytes = text)
        {
            var bio = BIO_new_mem_buf(bytes, text.Length);
            var parameters = PEM_read_bio_Parameters(bio, 0);
            BIO_vfree(bio);
            if (parameters == 0 || SSL_CTX_set0_tmp_dh_pkey(handle, parameters) == 0)
            {
                EVP_PKEY_free(parameters);
                throw file.CreateException($"does not contain valid DH parameters: {TakeError()}");
            }
        }
    }

    private void SetIdentity(TlsIdentity identity)
    {
        var source = $"{identity.File.Setting} {identity.File.Path}";
        Use(identity.Certificate, source, native => SSL_CTX_use_certificate(handle, native));
        var pkcs8 = identity.ExportKey();
        fixed (byte* bytes = pkcs8)
        {
            var cursor = bytes;
            var key = d2i_AutoPrivateKey(0, &cursor, pkcs8.Length);
            var result = SSL_CTX_use_PrivateKey(handle, key);
            EVP_PKEY_free(key);
            CryptographicOperations.ZeroMemory(pkcs8);
            Check(result, source);
        }

        foreach (var issuer in identity.Chain)
        {
            Use(issuer, source, native => SSL_CTX_ctrl(handle, AddChainCertificate, 1, native));
        }

        // Intermediate certificates may be in the CA store. Build the chain once now, so that OpenSSL doesn't have to in every handshake.
        if (identity.Chain.Count == 0)
        {
            SSL_CTX_ctrl(handle, BuildChain, ChainWithoutRoot | ChainMayBeIncomplete, 0);
        }
    }

    private static void Use(X509Certificate2 certificate, string source, Func<nint, nint> call)
    {
        fixed (byte* bytes = certificate.RawDataMemory.Span)
        {
            var cursor = bytes;
            var native = d2i_X509(0, &cursor, certificate.RawDataMemory.Length);
            var result = native == 0 ? 0 : call(native);
            X509_free(native);
            Check(result, source);
        }
    }

    private static void Check(nint result, string source)
    {
        if (result == 0)
        {
            throw new TlsException($"{source} is not usable: {TakeError()}");
        }
    }
}
