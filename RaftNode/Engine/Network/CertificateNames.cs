using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;

namespace RaftNode.Network;

/// <summary>The names in a verified certificate that can stand for a user.</summary>
/// <param name="CommonName">The subject's CN, or null.</param>
/// <param name="Uris">The URIs among its alternative names.</param>
internal sealed record CertificateNames(string? CommonName, IReadOnlyList<string> Uris)
{
    private const string CommonNameOid = "2.5.4.3";

    /// <summary>The tag of a URI among alternative names: RFC 5280, 4.2.1.6.</summary>
    private static readonly Asn1Tag UriTag = new(TagClass.ContextSpecific, 6);

    public static CertificateNames Of(X509Certificate2 certificate) => new(
        certificate.SubjectName.EnumerateRelativeDistinguishedNames(reversed: false)
            .FirstOrDefault(part => !part.HasMultipleElements && part.GetSingleElementType().Value == CommonNameOid)
            ?.GetSingleElementValue(),
        [.. certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(UrisOf)]);

    private static IEnumerable<string> UrisOf(X509Extension extension)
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
