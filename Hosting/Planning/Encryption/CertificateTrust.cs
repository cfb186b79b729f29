using System.Security.Cryptography.X509Certificates;

namespace RedisTopologies.Hosting.Planning.Encryption;

/// <summary>
/// Configures apps to trust a generated certificate, in the same way that Aspire configures trust for the developer certificate.
/// </summary>
internal static class CertificateTrust
{
    /// <summary>
    /// Adds the certificate to the trusted CAs of every app that references the topology, either directly or through <c>AsUser</c>.
    /// </summary>
    public static void Add(DistributedApplicationModel model, string topology, KeyPair server)
    {
        var authorities = new CertificateAuthorityCollection($"{topology}-authority");
        authorities.Certificates.Add(X509Certificate2.CreateFromPem(server.Certificate));
        foreach (var app in model.Resources.Where(resource => resource is IResourceWithEnvironment and not IRedisNodeResource
            && resource.Annotations.OfType<ResourceRelationshipAnnotation>().Any(relation => relation.Resource.Name == topology)))
        {
            if (!app.TryGetLastAnnotation<CertificateAuthorityCollectionAnnotation>(out var trust))
            {
                app.Annotations.Add(trust = new());
            }

            trust.CertificateAuthorityCollections.Add(authorities);
        }
    }
}
