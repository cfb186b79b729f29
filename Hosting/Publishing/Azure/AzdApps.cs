using System.Security.Cryptography;
using System.Text;
using RedisTopologies.Hosting.Publishing.Application;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Adjusts the environment variables of the apps that azd generates, in an application that has no nodes.</summary>
/// <remarks>
/// These apps can't read the <see cref="SecretStore"/>. Each variable that contains a generated secret is therefore copied to a key vault
/// that azd creates, and the app refers to that copy.
/// </remarks>
internal static class AzdApps
{
    private const string EntryName = "redisvault";
    private const string ConnectionStringPrefix = "ConnectionStrings__";

    /// <summary>Adjusts the apps, and returns the store of their generated secrets.</summary>
    public static async Task<SecretStore> PrepareAsync(
        DistributedApplicationModel model, IServiceProvider services, PublicationLog log, CancellationToken cancellationToken)
    {
        var variables = new List<Variable>();
        foreach (var app in model.Resources.Where(ServiceReader.IsService))
        {
            app.Annotations.Add(new EnvironmentCallbackAnnotation(context => RemoveAliases(context.EnvironmentVariables)));
            var values = await new ServiceReader(services, log).ReadVariablesAsync(app, cancellationToken).ConfigureAwait(false);
            variables.AddRange(
                values.Where(one => SecretStore.GetGenerated(one.Value).Any()).Select(one => new Variable(app, one.Key, one.Value)));
        }

        var copies = variables.Where(variable => variable.Value.Parts.All(IsKnownAtProvisioning)).ToArray();
        var store = new SecretStore([], copies.Select(copy => copy.Value));
        foreach (var variable in variables.Except(copies))
        {
            foreach (var secret in SecretStore.GetGenerated(variable.Value))
            {
                store.Share(secret, $"The variable {variable.Name} of {variable.App.Name}", log);
            }
        }

        foreach (var copy in copies)
        {
            copy.App.Annotations.Add(new EnvironmentCallbackAnnotation(
                context => context.EnvironmentVariables[copy.Name] = new VaultReference(copy.SecretName)));
        }

        if (copies.Length > 0)
        {
            AddVault(model, copies, store);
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
        var text = $$"""
            // Copies the environment variables that contain generated secrets to the key vault that the apps read.
            #disable-next-line no-unused-params
            {{parameters}}param keyVaultName string
            {{values.Declarations}}
            resource vault 'Microsoft.KeyVault/vaults@2023-07-01' existing = {
              name: keyVaultName
            }
            {{secrets}}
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

    private sealed class VaultReference(string secret) : IManifestExpressionProvider
    {
        public string ValueExpression => $"{{{EntryName}.secretOutputs.{secret}}}";
    }
}
