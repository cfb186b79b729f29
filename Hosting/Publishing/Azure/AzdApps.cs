using System.Security.Cryptography;
using System.Text;
using RedisTopologies.Hosting.Publishing.Application;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Adjusts the environment variables of the apps that azd generates, in an application that has no nodes.</summary>
/// <remarks>
/// These apps can't read the <see cref="SecretStore"/>. Each variable that contains a secret parameter is therefore copied to a key vault
/// that azd creates. The app refers to that copy, and gets a <see cref="SecretsDigest"/> so that it restarts when a copy changes.
/// </remarks>
internal static class AzdApps
{
    private const string EntryName = "redisvault";
    private const string ConnectionStringPrefix = "ConnectionStrings__";

    /// <summary>Adjusts the apps, and returns the store of their secrets.</summary>
    public static async Task<SecretStore> PrepareAsync(
        DistributedApplicationModel model, IServiceProvider services, PublicationLog log, CancellationToken cancellationToken)
    {
        var variables = new List<Variable>();
        foreach (var app in model.Resources.Where(ServiceReader.IsService))
        {
            app.Annotations.Add(new EnvironmentCallbackAnnotation(context => RemoveAliases(context.EnvironmentVariables)));
            var values = await new ServiceReader(services, log).ReadVariablesAsync(app, cancellationToken).ConfigureAwait(false);
            variables.AddRange(
                values.Where(one => SecretStore.GetSecrets(one.Value).Any()).Select(one => new Variable(app, one.Key, one.Value)));
        }

        var copies = variables.Where(variable => variable.Value.Parts.All(IsKnownAtProvisioning)).ToArray();
        var store = new SecretStore([], variables.Select(variable => variable.Value));
        foreach (var variable in variables.Except(copies))
        {
            foreach (var secret in SecretStore.GetSecrets(variable.Value))
            {
                store.Share(secret, $"The variable {variable.Name} of {variable.App.Name}", log);
            }
        }

        foreach (var copy in copies)
        {
            copy.App.Annotations.Add(new EnvironmentCallbackAnnotation(context =>
            {
                context.EnvironmentVariables[copy.Name] = new VaultReference($"secretOutputs.{copy.SecretName}");
                context.EnvironmentVariables[SecretsDigest.Name] = new VaultReference($"outputs.{GetDigestOutput(copy.App)}");
            }));
        }

        if (copies.Length > 0)
        {
            AddVault(model, copies, store);
        }

        if (store.Secrets.Count > 0)
        {
            store.AddTo(model, log);
        }

        return store;
    }

    /// <summary>
    /// Removes the second name that Aspire gives a connection string, which has underscores in place of hyphens. azd would give both
    /// variables a secret with the same name.
    /// </summary>
    private static void RemoveAliases(Dictionary<string, object> variables)
    {
        var names = variables.Keys.Where(name => name.StartsWith(ConnectionStringPrefix, StringComparison.Ordinal)).ToArray();
        foreach (var name in names.Where(name => name.Contains('-', StringComparison.Ordinal)))
        {
            variables.Remove(name.Replace('-', '_'));
        }
    }

    /// <summary>Returns whether azd can pass part of a value to a Bicep file. It finds a project's ports only when it builds one.</summary>
    private static bool IsKnownAtProvisioning(object part) => part switch
    {
        UriPart encoded => IsKnownAtProvisioning(encoded.Part),
        string or ParameterResource or ManagedRedisValue => true,
        EndpointReference endpoint => endpoint.Resource is ContainerResource || endpoint.Scheme is "http" or "https",
        EndpointReferenceExpression endpoint => endpoint.Property == EndpointProperty.TargetPort
            ? endpoint.Endpoint.Resource is ContainerResource
            : IsKnownAtProvisioning(endpoint.Endpoint),
        _ => ((IManifestExpressionProvider)part).ValueExpression.Split('.') is [_, "outputs", _],
    };

    private static string GetDigestOutput(IResource app) => $"{BicepText.ToIdentifier(app.Name)}_digest";

    private static void AddVault(DistributedApplicationModel model, Variable[] copies, SecretStore store)
    {
        var parameters = new BicepParameters();
        var values = new BicepValues(parameters, store.Secrets);
        var secrets = string.Concat(copies.Select((copy, index) => $$"""

            resource copy{{index}} 'Microsoft.KeyVault/vaults/secrets@2023-07-01' = {
              parent: vault
              name: '{{copy.SecretName}}'
              properties: { value: {{values.Write(copy.Value)}} }
            }

            """));
        var digests = string.Concat(copies.GroupBy(copy => copy.App, copy => values.Write(copy.Value)).Select(app => $$"""

            #disable-next-line outputs-should-not-contain-secrets
            output {{GetDigestOutput(app.Key)}} string = {{SecretsDigest.Write($"[{string.Join(", ", app)}]", values)}}

            """));
        var text = $$"""
            // Copies the environment variables that contain secret parameters to the key vault that the apps read.
            #disable-next-line no-unused-params
            {{parameters}}param keyVaultName string
            {{values.Declarations}}
            resource vault 'Microsoft.KeyVault/vaults@2023-07-01' existing = {
              name: keyVaultName
            }
            {{secrets}}{{digests}}
            """;
        model.Resources.Add(new ManifestEntry(EntryName, context =>
        {
            foreach (var part in copies.SelectMany(copy => copy.Value.Parts))
            {
                context.TryAddDependentResources(part is UriPart encoded ? encoded.Part : part);
            }

            return BicepEntry.WriteAsync(context, "redis-vault.bicep", text, [new("keyVaultName", string.Empty), .. parameters.Values]);
        }));
    }

    private sealed record Variable(IResource App, string Name, PublishedValue Value)
    {
        /// <summary>Gets the name of the copy. It has a hash of the variable's name, because Key Vault allows fewer characters.</summary>
        public string SecretName => $"{App.Name}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Name)).AsSpan(0, 8))}";
    }

    private sealed class VaultReference(string member) : IManifestExpressionProvider
    {
        public string ValueExpression => $"{{{EntryName}.{member}}}";
    }
}
