using Aspire.Hosting.Publishing;
using Microsoft.Extensions.Logging.Abstractions;
using RedisTopologies.Hosting.Publishing.Application;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Represents the place in Azure that holds the secret parameters of nodes and apps.</summary>
/// <remarks>
/// azd generates different values on each machine, and <c>azd provision</c> and <c>azd deploy</c> read parameters from different places.
/// Therefore only <c>azd provision</c> reads these parameters, and nodes and apps get their values from the store. The store is a Container
/// Apps job that never runs. Unlike a key vault, it can be read by any Bicep file without a role assignment, and its name is available
/// again as soon as it's deleted.
/// </remarks>
internal sealed class SecretStore
{
    /// <summary>The manifest expression for the name of the job. A Bicep file that uses it is deployed after the store's update.</summary>
    public const string JobName = $"{{{EntryName}.outputs.name}}";

    /// <summary>The name of the parameter whose first value is stored as the salt of digests.</summary>
    public const string SaltName = "redisenvironment-salt";

    public const string BackupEntryName = "redisstore-backup";

    private const string EntryName = "redisstore";
    private const string ForceName = "redisstore-force";
    private const string BackupFile = "redis-secrets-backup.bicep";

    private readonly TopologyDeployment[] _topologies;

    /// <summary>
    /// The generated secrets that azd also passes to a resource that can't read the store. They have no placeholder, so each machine must
    /// send the stored value.
    /// </summary>
    private readonly HashSet<ParameterResource> _shared = [];

    /// <summary>Initializes a new instance of the <see cref="SecretStore"/> class.</summary>
    /// <param name="topologies">The topologies that have their own nodes.</param>
    /// <param name="values">The values that apps receive.</param>
    public SecretStore(IEnumerable<TopologyDeployment> topologies, IEnumerable<PublishedValue> values)
    {
        _topologies = [.. topologies];
        Secrets =
        [
            .. _topologies.SelectMany(topology => topology.Secrets.Values).Concat(values.SelectMany(GetSecrets))
                .DistinctBy(secret => secret.Name, StringComparer.Ordinal).OrderBy(secret => secret.Name, StringComparer.Ordinal),
        ];
    }

    public IReadOnlyList<ParameterResource> Secrets { get; }

    /// <summary>Returns the name of a parameter's secret in the store. Secret names must be lowercase.</summary>
    public static string GetSecretName(string parameter) => parameter.ToLowerInvariant();

    public static bool IsGenerated(ParameterResource parameter) => parameter is { Secret: true, Default: GenerateParameterDefault };

    public static IEnumerable<ParameterResource> GetSecrets(PublishedValue value) =>
        value.Parts.Select(part => part is UriPart encoded ? encoded.Part : part).OfType<ParameterResource>().Where(one => one.Secret);

    /// <summary>Adds the store's manifest entries to the application model.</summary>
    public void AddTo(DistributedApplicationModel model, PublicationLog log)
    {
        // azd fills in an empty ID when it generates the environment.
        var environment = _topologies.Length > 0 ? AzureEnvironment.Id : string.Empty;

        // Insert the store before the parameters, because its callback changes their defaults.
        model.Resources.Insert(0, new ManifestEntry(EntryName, async context =>
        {
            await ConnectResourcesAsync(model, context, log).ConfigureAwait(false);
            await WriteAsync(context, environment).ConfigureAwait(false);
        }));
        model.Resources.Insert(0, new ManifestEntry(BackupEntryName, context => WriteBackupAsync(context, environment)));
    }

    /// <summary>Records that a resource gets a secret directly from azd.</summary>
    public void Share(ParameterResource secret, string resource, PublicationLog log)
    {
        if (IsGenerated(secret) && _shared.Add(secret))
        {
            log.Warn(
                secret.Name,
                $"{resource} gets this value from azd, which generates another one on each machine. "
                + $"Set {AzdParameters.GetVariableName(secret.Name)} to the same value on every machine.");
        }
    }

    private static ParameterResource AddOptional(string name, ManifestPublishingContext context)
    {
        var parameter = new ParameterResource(name, _ => string.Empty, secret: true) { Default = Placeholder.CreateDefault() };
        context.TryAddDependentResources(parameter);
        return parameter;
    }

    /// <summary>
    /// Makes other Azure resources use the stored secrets. Records the secrets that can only come from azd, because an image build uses
    /// them or they're part of a longer value.
    /// </summary>
    private async Task ConnectResourcesAsync(DistributedApplicationModel model, ManifestPublishingContext context, PublicationLog log)
    {
        var reader = new ValueReader(resource => resource.Name, new(NullLogger.Instance, PublishingTargets.Azd));
        var outputs = new List<ParameterResource>();
        foreach (var resource in model.Resources.Where(resource => !resource.IsExcludedFromPublish()))
        {
            var values = resource.Annotations.OfType<DockerfileBuildAnnotation>()
                .SelectMany(build => build.BuildArguments.Values.Concat(build.BuildSecrets.Values));
            if (resource is IResourceWithParameters bicep && await KnownParameters.DiscoverAsync(bicep, context).ConfigureAwait(false))
            {
                var whole = bicep.Parameters.Values.OfType<ParameterResource>().Where(Secrets.Contains).ToArray();
                values = values.Concat(bicep.Parameters.Values.Except(whole));
                if (whole.Length > 0)
                {
                    StoreOutputs.Redirect(bicep, whole);
                    outputs.AddRange(whole);
                }
            }

            foreach (var secret in values.Select(reader.Read).SelectMany(GetSecrets).Where(Secrets.Contains))
            {
                Share(secret, resource.Name, log);
            }
        }

        if (outputs.Count > 0)
        {
            context.TryAddDependentResources(StoreOutputs.CreateEntry([.. outputs.Distinct()]));
        }
    }

    private Task WriteBackupAsync(ManifestPublishingContext context, string environment)
    {
        List<KeyValuePair<string, string>> parameters = [new("containerAppEnvironmentId", environment)];
        if (_topologies.Length > 0)
        {
            parameters.Add(new("storageName", AzureEnvironment.StorageName));
            parameters.Add(new("firstNodes", string.Join(',', _topologies.Select(topology => topology.Groups[0].Nodes[0]))));
        }

        return BicepEntry.WriteAsync(context, BackupFile, EmbeddedFile.Read(BackupFile), parameters);
    }

    /// <summary>
    /// Writes the entry that updates the store. A generated parameter's default moves to a second parameter and is replaced with a
    /// <see cref="Placeholder"/>, so that the Bicep file can tell whether the user has set the parameter.
    /// </summary>
    private Task WriteAsync(ManifestPublishingContext context, string environment)
    {
        var (salt, force) = (AddOptional(SaltName, context), AddOptional(ForceName, context));
        var inputs = new List<SecretInput>();
        foreach (var secret in Secrets)
        {
            context.TryAddDependentResources(secret);
            ParameterResource? initial = null;
            if (IsGenerated(secret) && !_shared.Contains(secret))
            {
                initial = new($"{secret.Name}-initial", _ => string.Empty, secret: true) { Default = secret.Default };
                secret.Default = Placeholder.CreateDefault();
                context.TryAddDependentResources(initial);
            }

            inputs.Add(new(secret, initial));
        }

        var (text, parameters) = SecretStoreTemplate.Write(inputs, salt, force, _topologies);
        return BicepEntry.WriteAsync(
            context, SecretStoreTemplate.File, text, [new("containerAppEnvironmentId", environment), .. parameters]);
    }
}
