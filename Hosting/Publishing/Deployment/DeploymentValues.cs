using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;
using RedisTopologies.Hosting.Publishing.Variables;

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>Fills in parameter values in a deployment target's .env files.</summary>
/// <remarks>
/// Generated passwords and values entered by the user are never overwritten. All other values are updated from the AppHost's configuration.
/// </remarks>
/// <param name="context">The deployment context.</param>
/// <param name="target">The deployment target whose directory contains the files.</param>
/// <param name="application">The application to deploy.</param>
/// <param name="files">The published files, keyed by name. These determine which .env file holds each parameter.</param>
internal sealed class DeploymentValues(
    DeploymentContext context, DeploymentTarget target, PublishedApplication application, IReadOnlyDictionary<string, string> files)
{
    /// <summary>
    /// Loads values from the .env files into the configuration for parameters that aren't configured. This prevents Aspire from prompting
    /// for them or generating new values.
    /// </summary>
    public void LoadIntoConfiguration()
    {
        foreach (var parameter in application.Parameters.Where(one => !IsConfigured(one) && ParameterFile.GetDefault(one) is null))
        {
            if (Read(GetPath(parameter)).GetValue(GetVariableName(parameter)) is { Length: > 0 } value)
            {
                context.Configuration[GetKey(parameter)] = value;
            }
        }
    }

    /// <summary>
    /// Throws if a deployed topology or app has a generated secret that isn't available locally. Continuing would replace the deployed
    /// secret with a new one. A node secret that isn't available is read from the deployed nodes instead, except for a Raft group's.
    /// </summary>
    public async Task RequireKnownSecretsAsync()
    {
        foreach (var deployment in await target.FindDeployedAsync(application).ConfigureAwait(false))
        {
            var topology = deployment.Topology;
            var nodeSecret = topology.Publication!.NodeSecret;
            if (topology.PeerSecret is null && !IsConfigured(nodeSecret)
                && await target.ReadNodeSecretAsync(deployment).ConfigureAwait(false) is { } deployed)
            {
                context.Configuration[GetKey(nodeSecret)] = deployed;
            }

            ParameterResource?[] secrets = [topology.PasswordParameter, topology.PeerSecret];
            if (Array.Find(secrets, IsUnknown) is { } secret)
            {
                throw CreateUnknownSecretError(topology.Name, secret);
            }
        }

        // An app that moves to a new topology keeps its variable, but needs that topology's new secrets.
        var ofTopologies = application.Topologies.SelectMany(topology => topology.Secrets.Values).ToArray();
        foreach (var app in application.Services)
        {
            foreach (var secret in app.Parameters.Except(ofTopologies).Where(IsUnknown))
            {
                if (await target.HasParameterAsync(app, secret).ConfigureAwait(false))
                {
                    throw CreateUnknownSecretError(app.Name, secret);
                }
            }
        }
    }

    /// <summary>Writes the AppHost's parameter values to the .env files, which must already exist.</summary>
    /// <exception cref="DistributedApplicationException">
    /// A parameter has no value, or its value can't be represented in the file.
    /// </exception>
    public async Task FillAsync(PublicationLog log)
    {
        var record = new FilledRecord(target.Folder);
        var filled = record.Read();
        var hashes = new List<string>();
        var missing = new List<string>();
        foreach (var parameter in application.Parameters)
        {
            var (path, variable) = (GetPath(parameter), GetVariableName(parameter));
            var file = Read(path);
            var current = file.GetRawValue(variable);
            var value = await FindValueAsync(parameter).ConfigureAwait(false);
            var wanted = value is null ? null : ParameterFile.Format(value, target.Kind);
            var isDefault = ParameterFile.GetDefault(parameter) is { } initial && initial == file.GetValue(variable);
            var canChange = current is null
                || (parameter.Default is not GenerateParameterDefault && (isDefault || filled.Contains(ComputeHash(variable, current))));
            if (canChange && wanted is not null && (wanted.Length > 0 || ParameterFile.GetDefault(parameter) is ""))
            {
                Write(path, file.WithValue(variable, wanted));
                hashes.Add(ComputeHash(variable, wanted));
            }
            else if (current is null)
            {
                missing.Add(wanted is null && value is not null
                    ? $"{parameter.Name} has characters that can't be quoted reliably. Fill in {variable} in {path} yourself."
                    : $"{parameter.Name} has no value. Set {GetKey(parameter)}, or fill in {variable} in {path}.");
            }
            else if (value is not null && value != file.GetValue(variable))
            {
                log.Warn(parameter.Name, $"The value in {path} overrides the AppHost's value. To change it, edit the file.");
            }

            if (parameter.Secret && Read(path).GetValue(variable) is { Length: > 0 } secret)
            {
                context.Tools.AddSecret(secret);
            }
        }

        record.Write(hashes);
        if (missing.Count > 0)
        {
            throw new DistributedApplicationException(string.Join('\n', missing));
        }
    }

    private static string GetVariableName(ParameterResource parameter) => PublishedApplication.GetVariableName(parameter.Name);

    private static string GetKey(ParameterResource parameter) =>
        parameter.IsConnectionString ? $"ConnectionStrings:{parameter.Name}" : SecretParameter.GetKeys(parameter.Name)[0];

    private static string ComputeHash(string variable, string written) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{variable}={written}")));

    private static void Write(string path, string text)
    {
        if (text == File.ReadAllText(path))
        {
            return;
        }

        // Don't rewrite a file that isn't valid UTF-8, because that would corrupt the secrets in it.
        if (!Utf8.IsValid(File.ReadAllBytes(path)))
        {
            throw new DistributedApplicationException($"{path} isn't encoded in UTF-8. Save it as UTF-8 and deploy again.");
        }

        OutputDirectory.ReplaceEnvFile(path, text);
    }

    private bool IsUnknown(ParameterResource? secret) => secret is { Default: GenerateParameterDefault } && !IsConfigured(secret);

    private DistributedApplicationException CreateUnknownSecretError(string resource, ParameterResource secret) => new(
        $"{resource} is already deployed to {target.Description}, but the value of {secret.Name} isn't available locally. "
        + $"Restore {GetPath(secret)}, or set {GetKey(secret)} to the deployed value.");

    private bool IsConfigured(ParameterResource parameter) => !string.IsNullOrEmpty(context.Configuration[GetKey(parameter)])
        || SecretParameter.FindValue(context.Configuration, parameter.Name) is not null;

    private string GetPath(ParameterResource parameter) => Path.Combine(target.Folder, files.First(file =>
        file.Key.EndsWith(OutputDirectory.EnvExtension, StringComparison.Ordinal)
        && Parse(file.Value).Names.Contains(GetVariableName(parameter), StringComparer.Ordinal)).Key);

    private VariableFile Read(string path) => Parse(File.Exists(path) ? File.ReadAllText(path) : string.Empty);

    private VariableFile Parse(string text) => new(text, hasQuotes: target.Kind == PublishingTargets.Compose);

    private async Task<string?> FindValueAsync(ParameterResource parameter)
    {
        try
        {
            return await parameter.GetValueAsync(context.CancellationToken).ConfigureAwait(false);
        }
        catch (MissingParameterValueException)
        {
            return null;
        }
    }
}
