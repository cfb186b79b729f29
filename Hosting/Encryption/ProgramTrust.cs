using System.Security.Cryptography.X509Certificates;

namespace RedisTopologies.Hosting.Encryption;

/// <summary>Has Aspire add a generated certificate to those that programs trust, as it does with the developer certificate.</summary>
internal static class ProgramTrust
{
    /// <summary>Adds the certificate to the programs that refer to a topology, as one of its users too.</summary>
    public static void Add(DistributedApplicationModel model, string topology, KeyPair server)
    {
        var authorities = new CertificateAuthorityCollection($"{topology}-authority");
        authorities.Certificates.Add(X509Certificate2.CreateFromPem(server.Certificate));
        foreach (var program in model.Resources.Where(resource => resource is IResourceWithEnvironment and not IRedisNodeResource
            && resource.Annotations.OfType<ResourceRelationshipAnnotation>().Any(relation => relation.Resource.Name == topology)))
        {
            if (!program.TryGetLastAnnotation<CertificateAuthorityCollectionAnnotation>(out var trust))
            {
                program.Annotations.Add(trust = new());
            }

            trust.CertificateAuthorityCollections.Add(authorities);
        }
    }
}
