using RedisTopologies.Hosting.Publishing.Application;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Writes the values of one program as expressions of Bicep, and collects the declarations that they need.</summary>
internal sealed class BicepValues(BicepParameters parameters)
{
    /// <summary>
    /// azd resolves a parameter that is only a Key Vault reference to the secret's URL. It reads the secret's value when the reference is
    /// part of a longer string, so this prefix is added in the manifest and removed in Bicep.
    /// </summary>
    private const string VaultValuePrefix = "value:";

    private readonly SortedSet<string> _caches = new(StringComparer.Ordinal);

    /// <summary>The managed caches whose access keys the expressions ask of Azure, so that the keys stand in no file.</summary>
    public string Declarations => string.Concat(_caches);

    public static bool IsSecret(PublishedValue value) => value.Parts.Any(IsSecret);

    public string Write(PublishedValue value) => value.Parts is [not string and var only] ? Write(only) : $"'{Interpolate(value.Parts)}'";

    /// <summary>Returns the properties that give a container app secret its value.</summary>
    /// <param name="value">The value.</param>
    /// <param name="identity">The Bicep expression for the identity that reads from Key Vault.</param>
    public string WriteSecret(PublishedValue value, string identity) => value.Parts is [var only] && VaultReferenceOf(only) is { } reference
        ? $"keyVaultUrl: {parameters.Of(reference)}, identity: {identity}"
        : $"value: {Write(value)}";

    /// <summary>Returns the manifest expression of a Key Vault secret, such as <c>{vault.secrets.key}</c>, or null.</summary>
    private static string? VaultReferenceOf(object part) =>
        part is IManifestExpressionProvider { ValueExpression: var expression } && expression.Split('.') is [_, "secrets", _]
            ? expression
            : null;

    /// <summary>A value of an unknown kind, such as one from a key vault, counts as a secret.</summary>
    private static bool IsSecret(object part) => part is UriPart encoded
        ? IsSecret(encoded.Part)
        : part is not (string or ParameterResource { Secret: false } or ManagedRedisValue { IsSecret: false }
            or ContainerImageReference or IngressDomain);

    /// <summary>Texts that follow each other are escaped as one: a dollar sign may end one, and a brace begin the next.</summary>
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
        IngressDomain => parameters.Of(AzureEnvironment.Domain),
        ManagedRedisValue { IsSecret: true } secret => Write(secret),
        _ when VaultReferenceOf(part) is { } reference =>
            $"skip({parameters.Of(VaultValuePrefix + reference, isSecret: true)}, {VaultValuePrefix.Length})",
        _ => parameters.Of(((IManifestExpressionProvider)part).ValueExpression, IsSecret(part)),
    };

    private string Write(ManagedRedisValue secret)
    {
        // The ending keeps a topology that is named 'app' or 'location' apart from the other names of the file.
        var redis = $"{BicepText.Identifier(secret.Topology.Name)}_redis";
        _caches.Add($$"""

            resource {{redis}} 'Microsoft.Cache/redisEnterprise@2025-07-01' existing = {
              name: {{parameters.Of($"{{{secret.Topology.Name}.outputs.name}}")}}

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
