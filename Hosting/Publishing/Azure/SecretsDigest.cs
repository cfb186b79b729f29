namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>
/// Generates an environment variable that changes whenever a container app's secrets change. This forces a new revision, because Azure
/// creates one only when the app's template changes, and secrets aren't part of the template.
/// </summary>
internal static class SecretsDigest
{
    /// <summary>The length of the salt, in alphanumeric characters. This provides about 180 bits of entropy.</summary>
    private const int SaltLength = 32;

    private const string SaltName = "redisenvironment-salt";

    /// <summary>
    /// Gets the salt parameter, which azd generates once per environment. Without a salt, anyone with read access to an app could use the
    /// digest to guess passwords offline.
    /// </summary>
    public static ParameterResource Salt => new(SaltName, _ => string.Empty, secret: true)
    {
        Default = new GenerateParameterDefault { MinLength = SaltLength, Special = false },
    };

    /// <summary>Returns the Bicep object that defines the digest environment variable.</summary>
    /// <param name="secrets">The name of the Bicep variable that holds the app's secrets.</param>
    /// <param name="parameters">The parameters of the Bicep file.</param>
    public static string WriteVariable(string secrets, BicepParameters parameters)
    {
        // Use guid(), which is based on SHA-1. uniqueString() isn't a cryptographic hash.
        var salt = parameters.Declare($"{{{SaltName}.value}}", isSecret: true, defaultValue: "newGuid()");
        return $"{{ name: 'SECRETS_DIGEST', value: guid({salt}, string({secrets})) }}";
    }
}
