using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;

namespace RaftNode.Network;

/// <summary>Contains the names from a verified certificate that can be mapped to an ACL user.</summary>
/// <param name="CommonName">The subject's common name (CN), or <see langword="null"/> if it has none.</param>
/// <param name="Uris">The URIs in the subject alternative name extension.</param>
internal sealed record CertificateNames(string? CommonName, IReadOnlyList<string> Uris)
{
    private const string CommonNameOid = "2.5.4.3";

    /// <summary>The ASN.1 tag of a URI in the subject alternative name extension (RFC 5280, section 4.2.1.6).</summary>
    private static readonly Asn1Tag UriTag = new(TagClass.ContextSpecific, 6);

    public static CertificateNames FromCertificate(X509Certificate2 certificate) => new(
        certificate.SubjectName.EnumerateRelativeDistinguishedNames(reversed: false)
            .FirstOrDefault(part => !part.HasMultipleElements && part.GetSingleElementType().Value == CommonNameOid)
            ?.GetSingleElementValue(),
        [.. certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(GetUris)]);

    private static IEnumerable<string> GetUris(X509Extension extension)
    {
        for (var names = new AsnReader(extension.RawData, AsnEncodingRules.BER).ReadSequence(); names.HasData;)
        {
            if (names.PeekTag() == UriTag)
            {
                yield return names.ReadCharacterString(UniversalTagNumber.IA5String, UriTag);
            }
            else
            {
                names.ReadEncodedValue();
            }
        }
    }
}
