namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>
/// Generates an environment variable that changes whenever a container app's secrets change. This forces a new revision, because Azure
/// creates one only when the app's template changes, and secrets aren't part of the template.
/// </summary>
internal static class SecretsDigest
{
    public const string Name = "SECRETS_DIGEST";

    /// <summary>Returns the Bicep object that defines the digest environment variable.</summary>
    /// <param name="secrets">The name of the Bicep variable that holds the app's secrets.</param>
    /// <param name="values">The values of the Bicep file.</param>
    public static string WriteVariable(string secrets, BicepValues values) => $"{{ name: '{Name}', value: {Write(secrets, values)} }}";

    /// <summary>Returns the Bicep expression for the digest of another expression.</summary>
    public static string Write(string secrets, BicepValues values)
    {
        // Use guid(), which is based on SHA-1. uniqueString() isn't a cryptographic hash. Without a salt, anyone with read access to the
        // app could use the digest to guess passwords offline.
        return $"guid({values.WriteStored(SecretStore.SaltName)}, string({secrets}))";
    }
}
