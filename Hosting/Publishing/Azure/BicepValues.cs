using RedisTopologies.Hosting.Publishing.Application;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>
/// Converts a service's values to Bicep expressions and collects the resource declarations that the expressions depend on.
/// </summary>
/// <param name="parameters">The collection that receives the file's parameters.</param>
/// <param name="stored">The parameters whose values come from the <see cref="SecretStore"/>.</param>
internal sealed class BicepValues(BicepParameters parameters, IEnumerable<ParameterResource> stored)
{
    /// <summary>A prefix that makes azd resolve a Key Vault reference to the secret's value instead of its URL.</summary>
    /// <remarks>
    /// azd reads the value only when the reference is part of a longer string, so the prefix is added in the manifest and removed in Bicep.
    /// </remarks>
    private const string VaultValuePrefix = "value:";

    private readonly SortedSet<string> _declarations = new(StringComparer.Ordinal);

    /// <summary>
    /// Gets the Bicep declarations of the secret store and the referenced Azure Managed Redis instances. The expressions fetch secrets from
    /// these resources at deployment time, so the secrets aren't written to any file.
    /// </summary>
    public string Declarations => string.Concat(_declarations);

    public static bool IsSecret(PublishedValue value) => value.Parts.Any(IsSecret);

    public string Write(PublishedValue value) => value.Parts is [not string and var only] ? Write(only) : $"'{Interpolate(value.Parts)}'";

    /// <summary>Returns the Bicep properties that set the value of a container app secret.</summary>
    /// <param name="value">The secret's value.</param>
    /// <param name="identity">The Bicep expression for the identity that reads from Key Vault.</param>
    public string WriteSecret(PublishedValue value, string identity) => value.Parts is [var only]
        && GetVaultReference(only) is { } reference
        ? $"keyVaultUrl: {parameters.Declare(reference)}, identity: {identity}"
        : $"value: {Write(value)}";

    /// <summary>Returns the Bicep expression that reads a parameter's value from the <see cref="SecretStore"/>.</summary>
    public string WriteStored(string parameter)
    {
        // The type definitions mark a job's secret values as write-only, although listSecrets returns them.
        _declarations.Add($$"""

            resource store 'Microsoft.App/jobs@2025-07-01' existing = {
              name: {{parameters.Declare(SecretStore.JobName)}}
            }

            #disable-next-line BCP077
            var stored = toObject(store.listSecrets().value, secret => secret.name, secret => secret.value)

            """);
        return $"stored['{SecretStore.GetSecretName(parameter)}']";
    }

    /// <summary>
    /// Returns the manifest expression if the part is a Key Vault secret reference, such as <c>{vault.secrets.key}</c>; otherwise, null.
    /// </summary>
    private static string? GetVaultReference(object part) =>
        part is IManifestExpressionProvider { ValueExpression: var expression } && expression.Split('.') is [_, "secrets", _]
            ? expression
            : null;

    /// <summary>
    /// Returns whether part of a value must be treated as a secret. Parts of unknown types, such as Key Vault references, are assumed to be
    /// secret.
    /// </summary>
    private static bool IsSecret(object part) => part is UriPart encoded
        ? IsSecret(encoded.Part)
        : part is not (string or ParameterResource { Secret: false } or ManagedRedisValue { IsSecret: false }
            or ContainerImageReference or IngressDomain);

    /// <summary>
    /// Builds the contents of an interpolated Bicep string. Adjacent literals are escaped together because a <c>${</c> sequence can span
    /// two of them.
    /// </summary>
    private string Interpolate(IEnumerable<object> parts)
    {
        var text = BicepText.Escape(string.Concat(parts.TakeWhile(part => part is string)));
        return parts.SkipWhile(part => part is string).ToArray() is [var next, .. var rest]
            ? $"{text}${{{Write(next)}}}{Interpolate(rest)}"
            : text;
    }

    private string Write(object part) => part switch
    {
        UriPart encoded => $"uriComponent({Write(encoded.Part)})",
        ParameterResource parameter when stored.Any(secret => secret.Name == parameter.Name) => WriteStored(parameter.Name),
        IngressDomain => parameters.Declare(AzureEnvironment.Domain),
        ManagedRedisValue { IsSecret: true } secret => Write(secret),
        _ when GetVaultReference(part) is { } reference =>
            $"skip({parameters.Declare(VaultValuePrefix + reference, isSecret: true)}, {VaultValuePrefix.Length})",
        _ => parameters.Declare(((IManifestExpressionProvider)part).ValueExpression, IsSecret(part)),
    };

    private string Write(ManagedRedisValue secret)
    {
        // The suffix prevents a topology named 'app' or 'location' from colliding with other identifiers in the file.
        var redis = $"{BicepText.ToIdentifier(secret.Topology.Name)}_redis";
        _declarations.Add($$"""

            resource {{redis}} 'Microsoft.Cache/redisEnterprise@2025-07-01' existing = {
              name: {{parameters.Declare($"{{{secret.Topology.Name}.outputs.name}}")}}

              resource database 'databases' existing = {
                name: 'default'
              }
            }

            """);
        var (address, key) = ($"${{{redis}.properties.hostName}}:{ManagedRedis.Port}", $"{redis}::database.listKeys().primaryKey");
        return secret.Output switch
        {
            ManagedRedisValue.Password => key,
            ManagedRedisValue.Uri => $"'rediss://:${{uriComponent({key})}}@{address}'",
            _ => $"'{address},ssl=true,password=${{{key}}}'",
        };
    }
}
