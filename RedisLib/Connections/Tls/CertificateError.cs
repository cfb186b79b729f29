using System.Globalization;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace RedisLib.Connections.Tls;

/// <summary>Builds error messages that explain why a server certificate was rejected and how to fix it.</summary>
internal static class CertificateError
{
    /// <summary>The chain errors that trusting a different CA can fix. Others, such as revocation or a wrong key usage, remain.</summary>
    private const X509ChainStatusFlags Untrusted =
        X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.NotSignatureValid;

    /// <summary>Returns a description of the validation error, or null if the certificate is valid.</summary>
    public static string? Describe(X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors, string target)
    {
        if (errors == SslPolicyErrors.None)
        {
            return null;
        }

        if (certificate is not X509Certificate2 presented)
        {
            return "the server did not present a certificate";
        }

        var flags = (chain?.ChainStatus ?? []).Aggregate(X509ChainStatusFlags.NoError, (all, status) => all | status.Status);
        if (flags.HasFlag(X509ChainStatusFlags.NotTimeValid))
        {
            return string.Create(CultureInfo.InvariantCulture,
                $"the server certificate or its CA certificate is expired or not yet valid. The server certificate is valid from "
                + $"{presented.NotBefore.ToUniversalTime():yyyy-MM-dd HH:mm} "
                + $"to {presented.NotAfter.ToUniversalTime():yyyy-MM-dd HH:mm} (UTC)");
        }

        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
        {
            return $"the server certificate was issued for {Names(presented)}, not '{target}'. Connect with a name in the certificate, "
                + "or set Redis:TlsHost (sslHost) to that name";
        }

        var reasons =
            string.Join(", ", chain?.ChainStatus.Select(status => status.StatusInformation.Trim()).Distinct(StringComparer.Ordinal) ?? []);
        return flags == X509ChainStatusFlags.NoError || (flags & Untrusted) != X509ChainStatusFlags.NoError
            ? $"the server certificate was issued by an untrusted certificate authority ({reasons}). "
                + "Set Redis:TlsAuthorityFile to the path of the CA certificate"
            : $"the server's certificate failed validation: {reasons}";
    }

    private static string Names(X509Certificate2 certificate)
    {
        var names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(
                extension => extension.EnumerateDnsNames().Concat(extension.EnumerateIPAddresses().Select(address => address.ToString())));
        return string.Join(
            ", ", names.DefaultIfEmpty(certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false)).Select(name => $"'{name}'"));
    }
}

/// <summary>The exception that is thrown when a server certificate fails validation.</summary>
internal sealed class CertificateException(string message, Exception innerException)
    : System.Security.Authentication.AuthenticationException(message, innerException);
