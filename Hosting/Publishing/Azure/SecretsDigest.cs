namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>
/// An environment variable that changes whenever a container app's secrets change. Azure creates a revision only when the app's template
/// changes, and secrets aren't part of the template.
/// </summary>
internal static class SecretsDigest
{
    /// <summary>The length of the salt in letters and digits, about 180 bits.</summary>
    private const int SaltLength = 32;

    private const string SaltName = "redisenvironment-salt";

    /// <summary>
    /// A secret that azd generates once per environment. Anyone with read access to an app can see the digest, and without the salt they
    /// could use it to test password guesses offline.
    /// </summary>
    public static ParameterResource Salt => new(SaltName, _ => string.Empty, secret: true)
    {
        Default = new GenerateParameterDefault { MinLength = SaltLength, Special = false },
    };

    /// <summary>Returns the Bicep object for the environment variable.</summary>
    /// <param name="secrets">The name of the Bicep variable that holds the app's secrets.</param>
    /// <param name="parameters">The parameters of the Bicep file.</param>
    public static string VariableOf(string secrets, BicepParameters parameters)
    {
        // guid() is based on SHA-1, whereas uniqueString() isn't a cryptographic hash.
        var salt = parameters.Of($"{{{SaltName}.value}}", isSecret: true, defaultValue: "newGuid()");
        return $"{{ name: 'SECRETS_DIGEST', value: guid({salt}, string({secrets})) }}";
    }
}
