using RedisTopologies.Hosting.Publishing.Application;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Generates the Bicep file for a project or container that runs in an <see cref="AzureEnvironment"/>.</summary>
internal static class ServiceApp
{
    /// <summary>The default maximum replica count in Azure Container Apps.</summary>
    private const int DefaultMaxReplicas = 10;

    /// <summary>
    /// The Container Apps API version, which matches the one Aspire uses. A preview version is required for data protection
    /// (<c>runtime.dotnet</c>).
    /// </summary>
    private const string ApiVersion = "2025-10-02-preview";

    /// <summary>The environment variable that tells the Azure SDKs which user-assigned identity to use.</summary>
    private const string ClientIdVariable = "AZURE_CLIENT_ID";

    public static string Write(PublishedService service, SecretStore store, BicepParameters parameters, PublicationLog log)
    {
        if (service.PersistentVolumes.Any())
        {
            throw new DistributedApplicationException(
                $"{service.Name} stores data in a volume, which can't be published to Azure Container Apps reliably. "
                + "Use a managed service instead, or connect to an existing server with AddConnectionString.");
        }

        ReportOmissions(service, log);
        var values = new BicepValues(parameters, store.Secrets);
        var (registry, identity) = (parameters.Declare(AzureEnvironment.Registry), parameters.Declare(AzureEnvironment.IdentityId));

        // Sort the managed Redis password and URI last so that the other secrets keep their indexes.
        // Secrets are named by index, and the revision that is still running reads them too.
        var variables = service.Environment
            .OrderBy(one => one.Value.Parts is [ManagedRedisValue { Output: ManagedRedisValue.Password or ManagedRedisValue.Uri }])
            .Select((one, index) =>
                (Name: BicepText.Quote(one.Key), one.Value, Secret: BicepValues.IsSecret(one.Value) ? $"value-{index}" : null))
            .ToArray();
        var secrets = variables.Where(variable => variable.Secret is not null)
            .Select(variable => $"{{ name: '{variable.Secret}', {values.WriteSecret(variable.Value, identity)} }}").ToArray();
        var environment = variables.Select(variable => variable.Secret is { } secret
            ? $"{{ name: {variable.Name}, secretRef: '{secret}' }}"
            : $"{{ name: {variable.Name}, value: {values.Write(variable.Value)} }}").ToList();
        if (!service.Environment.ContainsKey(ClientIdVariable))
        {
            environment.Add(
                $"{{ name: '{ClientIdVariable}', value: {parameters.Declare(AzureEnvironment.ClientId, defaultValue: "''")} }}");
        }

        if (secrets.Length > 0)
        {
            environment.Add(SecretsDigest.WriteVariable("secrets", values));
        }

        var arguments = string.Join(", ", service.Arguments.Select(values.Write));
        var image = service.IsBuilt ? parameters.Declare($"{{{service.Name}.containerImage}}") : BicepText.Quote(service.Image);
        var id = parameters.Declare(AzureEnvironment.Id);
        var secretLines = string.Concat(secrets.Select(secret => $"  {secret}\n"));
        var commandLine = service.Entrypoint is { } entrypoint ? $"          command: [{BicepText.Quote(entrypoint)}]\n" : string.Empty;
        var variableLines = string.Concat(environment.Select(variable => $"            {variable}\n"));
        return $$"""
            // Deploys {{service.Name}} as a container app.
            {{parameters}}{{values.Declarations}}
            var secrets = [
            {{secretLines}}]

            resource app 'Microsoft.App/containerApps@{{ApiVersion}}' = {
              name: {{BicepText.Quote(service.HostName)}}
              location: location
              tags: { 'azd-service-name': {{BicepText.Quote(service.Name)}}, 'aspire-resource-name': {{BicepText.Quote(service.Name)}} }
              identity: {
                type: 'UserAssigned'
                userAssignedIdentities: { '${{{identity}}}': {} }
              }
              properties: {
                environmentId: {{id}}
                configuration: {
                  activeRevisionsMode: 'Single'
                  registries: [{ server: {{registry}}, identity: {{identity}} }]
                  // All replicas share the ASP.NET Core data protection keys.
                  runtime: { dotnet: { autoConfigureDataProtection: true } }
                  secrets: secrets
            {{WriteIngress(service)}}    }
                template: {
                  scale: { minReplicas: {{service.Replicas}}, maxReplicas: {{Math.Max(service.Replicas, DefaultMaxReplicas)}} }
                  containers: [
                    {
                      name: {{BicepText.Quote(service.HostName)}}
                      image: {{image}}
            {{commandLine}}          args: [{{arguments}}]
                      env: [
            {{variableLines}}          ]
            {{WriteProbes(service)}}        }
                  ]
                }
              }
            }

            """;
    }

    private static void ReportOmissions(PublishedService service, PublicationLog log)
    {
        if (service.IsJob)
        {
            log.WarnIgnored(service.Name, "WaitForCompletion on this resource", "Azure restarts the app every time it exits.");
        }

        if (service.Arguments.Any(BicepValues.IsSecret))
        {
            log.Warn(
                service.Name, "azd rejects secrets in WithArgs because anyone with read access can see them. Use WithEnvironment instead.");
        }

        var main = PublishedEndpoint.GetIngress(service.Endpoints);
        foreach (var endpoint in service.Endpoints.Where(endpoint => !endpoint.IsUdp))
        {
            var name = endpoint.Declared.Name;
            if (endpoint.PublicPort is not null && endpoint.Port != main!.Port)
            {
                log.WarnIgnored(
                    service.Name, $"External access to the endpoint {name}", $"The app's only ingress serves {main.Declared.Name}.");
            }
            else if (endpoint is { PublicPort: { } port, HasFixedPort: true }
                && port != (endpoint.IsHttp ? ValueReader.HttpsPort : endpoint.Port))
            {
                log.WarnIgnored(
                    service.Name,
                    $"Port {port} of the endpoint {name}",
                    "The ingress uses port 443 for HTTP endpoints and the target port for others.");
            }
        }
    }

    private static string WriteProbes(PublishedService service) =>
        service.Probes.Count == 0 ? string.Empty : $"          probes: [\n{string.Concat(service.Probes.Select(WriteProbe))}          ]\n";

    private static string WriteProbe(PublishedProbe probe)
    {
        var request =
            $"path: {BicepText.Quote(probe.Path)}, port: {probe.Endpoint.Port}, scheme: '{probe.Endpoint.Scheme.ToUpperInvariant()}'";
        var limits = $"initialDelaySeconds: {probe.InitialDelaySeconds}, periodSeconds: {probe.PeriodSeconds}, "
            + $"timeoutSeconds: {probe.TimeoutSeconds}, failureThreshold: {probe.FailureThreshold}, "
            + $"successThreshold: {probe.SuccessThreshold}";
        return $"            {{ type: '{probe.Kind}', httpGet: {{ {request} }}, {limits} }}\n";
    }

    private static string WriteIngress(PublishedService service)
    {
        if (PublishedEndpoint.GetIngress(service.Endpoints) is not { } first)
        {
            return string.Empty;
        }

        var others = service.Endpoints.Where(endpoint => !endpoint.IsUdp).Select(endpoint => endpoint.Port).Except([first.Port])
            .Select(port => $"{{ external: false, targetPort: {port}, exposedPort: {port} }}");
        var http = first.Declared.Transport == "http2" ? "http2" : "http";
        var isPublic = first.PublicPort is not null;

        // Internal apps accept plain HTTP. Public apps require HTTPS.
        var transport = first.IsHttp
            ? $"transport: '{http}', allowInsecure: {(isPublic ? "false" : "true")}"
            : $"transport: 'tcp', exposedPort: {first.Port}";
        return $"      ingress: {{ external: {(isPublic ? "true" : "false")}, {transport}, "
            + $"targetPort: {first.Port}, additionalPortMappings: [{string.Join(", ", others)}] }}\n";
    }
}
