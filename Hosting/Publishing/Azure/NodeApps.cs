using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.Agent;
using RedisTopologies.Hosting.Publishing.Agent;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Generates the Bicep file for a topology's nodes.</summary>
/// <remarks>
/// Each node is a separate container app, because the replicas of one app don't have stable names or their own storage. Don't change the
/// file share names: existing deployments depend on them to find their data.
/// </remarks>
internal static class NodeApps
{
    /// <summary>
    /// The number of secrets that hold the agent. It's constant, because Azure doesn't delete a secret that a running revision uses.
    /// </summary>
    public const int AgentParts = 10;

    /// <summary>The number of copies of the agent that fit in an expanded template, which Azure limits to 4 MB.</summary>
    private const int MaxNodes = 7;

    /// <summary>Logs a warning if Azure might reject the topology's template because of its size.</summary>
    public static void CheckSize(TopologyDeployment topology, PublicationLog log)
    {
        if (topology.Nodes.Count > MaxNodes)
        {
            log.Warn(
                topology.Topology.Name,
                $"Azure might reject the template for {topology.Nodes.Count} nodes, because each node adds about 0.5 MB and the limit is "
                + $"4 MB. If it does, use at most {MaxNodes} nodes, including sentinels, or deploy to Kubernetes or Azure Managed Redis.");
        }
    }

    /// <summary>Returns the name of the container app secret for an environment variable. Secret names must be lowercase.</summary>
    public static string GetSecretName(string variable) => variable.ToLowerInvariant().Replace('_', '-');

    private static string GetImage(RedisTopologyResource topology, bool isBuilt, BicepParameters parameters) =>
        isBuilt ? parameters.Declare($"{{{topology.Name}.containerImage}}")
        : topology.Settings.Image is null ? parameters.Declare(RaftNodeImage.CreateParameter(topology).ValueExpression)
        : BicepText.Quote(topology.Settings.PublishedImage.ToString());

    /// <summary>
    /// Returns the Bicep identity and configuration lines that allow an app to pull images from the environment's registry.
    /// </summary>
    private static (string Identity, string Configuration) WriteRegistryAccess(BicepParameters parameters)
    {
        var (registry, identity) = (parameters.Declare(AzureEnvironment.Registry), parameters.Declare(AzureEnvironment.IdentityId));
        return (
            $"  identity: {{ type: 'UserAssigned', userAssignedIdentities: {{ '${{{identity}}}': {{}} }} }}\n",
            $"      registries: [{{ server: {registry}, identity: {identity} }}]\n"
            + "      // Use the identity only to pull the image, so that the node doesn't get the apps' role assignments.\n"
            + $"      identitySettings: [{{ identity: {identity}, lifecycle: 'None' }}]\n");
    }

    /// <summary>Generates the container apps for a group of nodes. Every Bicep identifier is prefixed with the group's name.</summary>
    private static string Write(
        TopologyDeployment topology, NodeGroup group, bool isBuilt, string runtimeImage, BicepParameters parameters, BicepValues values)
    {
        var name = BicepText.ToIdentifier(group.Name);
        var secrets = topology.Secrets.Select(secret => (Variable: secret.Key, Value: values.WriteStored(secret.Value.Name))).ToArray();
        var ports = group.Ports;
        var image = GetImage(topology.Topology, isBuilt, parameters);
        var (identityLine, registryLines) = isBuilt ? WriteRegistryAccess(parameters) : (string.Empty, string.Empty);
        var secretLines = string.Concat(
            secrets.Select(secret => $"  {{ name: '{GetSecretName(secret.Variable)}', value: {secret.Value} }}\n"));

        // RaftNode exports telemetry to the environment's OTLP endpoint. redis-server has no OpenTelemetry support.
        var telemetryLine = topology.Topology.Settings.RaftNode == true
            ? "            { name: 'OTEL_SERVICE_NAME', value: node }\n"
            : string.Empty;
        var mappingLines = string.Concat(
            group.PeerPorts.Select(port => $"          {{ external: false, targetPort: {port}, exposedPort: {port} }}\n"));
        var partLines = string.Concat(Enumerable.Range(0, AgentParts).Select(index =>
            $"            {{ secretRef: '{GetPartSecret(index)}', path: '{NodeLauncher.GetPartFile(group.ScriptFile, index)}' }}\n"));
        var prepare = $"chown {group.User}:{group.User} {NodeConfiguration.ContainerDataDirectory} "
            + $"&& exec /bin/sh {NodeGroup.ScriptDirectory}/{NodeRuntime.ScriptFile}";
        var variableLines = string.Concat(
            secrets.Select(secret => $"            {{ name: '{secret.Variable}', secretRef: '{GetSecretName(secret.Variable)}' }}\n"));
        var earlierApps = string.Concat(
            topology.Groups.TakeWhile(other => other != group).Select(other => $"    {BicepText.ToIdentifier(other.Name)}_apps\n"));
        return $$"""

            var {{name}}_nodes = [{{string.Join(", ", group.Nodes.Select(BicepText.Quote))}}]
            var {{name}}_script = {{BicepText.QuoteMultiline(NodeLauncher.WriteHead(NodePlatform.ContainerApps.Apply(group.Settings)))}}
            var {{name}}_secrets = [
            {{secretLines}}  { name: 'script', value: {{name}}_script }
            ]

            resource {{name}}_shares 'Microsoft.Storage/storageAccounts/fileServices/shares@2024-01-01' = [for node in {{name}}_nodes: {
              parent: files
              name: node
              properties: {
                enabledProtocols: 'NFS'
                rootSquash: 'NoRootSquash'
                // The minimum size of a premium share, in GiB.
                shareQuota: 100
              }
            }]

            resource {{name}}_storages 'Microsoft.App/managedEnvironments/storages@2025-07-01' = [for (node, index) in {{name}}_nodes: {
              parent: environment
              name: node
              properties: {
                nfsAzureFile: {
                  server: '${storage.name}.file.${az.environment().suffixes.storage}'
                  shareName: '/${storage.name}/${node}'
                  accessMode: 'ReadWrite'
                }
              }
              dependsOn: [
                {{name}}_shares[index]
              ]
            }]

            // Azure doesn't always wait for a revision to be ready before the next batch, so the agent also makes the nodes take turns.
            @batchSize(1)
            resource {{name}}_apps 'Microsoft.App/containerApps@2025-07-01' = [for (node, index) in {{name}}_nodes: {
              name: node
              location: location
            {{identityLine}}  properties: {
                environmentId: environment.id
                configuration: {
                  activeRevisionsMode: 'Single'
            {{registryLines}}      secrets: concat({{name}}_secrets, agentFiles)
                  ingress: {
                    external: false
                    transport: 'tcp'
                    targetPort: {{ports.Port}}
                    exposedPort: {{ports.Port}}
                    additionalPortMappings: [
            {{mappingLines}}        ]
                  }
                }
                template: {
                  terminationGracePeriodSeconds: 60
                  // Run exactly one replica, because a second one would write to the same share.
                  scale: { minReplicas: 1, maxReplicas: 1 }
                  initContainers: [
                    {
                      // A new share is owned by root, so change its owner to the server's user. Then copy the runtime for the agent.
                      name: 'runtime'
                      image: {{BicepText.Quote(runtimeImage)}}
                      command: ['/bin/sh', '-c', '{{prepare}}']
                      resources: { cpu: json('0.25'), memory: '0.5Gi' }
                      volumeMounts: nodeMounts
                    }
                  ]
                  containers: [
                    {
                      name: 'redis'
                      image: {{image}}
                      command: [{{string.Join(", ", group.Command().Select(BicepText.Quote))}}]
                      env: [
                        { name: '{{NodeGroup.NameVariable}}', value: node }
                        {{SecretsDigest.WriteVariable($"{name}_secrets", values)}}
            {{telemetryLine}}{{variableLines}}          ]
                      resources: { cpu: json('0.5'), memory: '1Gi' }
                      // Azure stops the old revision once this probe passes. It can't check more than the port, because a node gets no
                      // traffic from its peers, and so can't catch up, until then.
                      probes: [{ type: 'Readiness', tcpSocket: { port: {{ports.Port}} }, periodSeconds: 5, failureThreshold: 48 }]
                      volumeMounts: nodeMounts
                    }
                  ]
                  volumes: [
                    { name: 'data', storageType: 'NfsAzureFile', storageName: node }
                    { name: 'runtime', storageType: 'EmptyDir' }
                    {
                      name: 'topology'
                      storageType: 'Secret'
                      secrets: [
                        { secretRef: 'runtime-script', path: '{{NodeRuntime.ScriptFile}}' }
                        { secretRef: 'script', path: '{{group.ScriptFile}}' }
            {{partLines}}          ]
                    }
                  ]
                }
              }
              dependsOn: [
                {{name}}_storages[index]
            {{earlierApps}}  ]
            }]

            """;
    }

    /// <summary>Generates the complete Bicep file for a topology.</summary>
    /// <param name="topology">The topology to deploy.</param>
    /// <param name="isBuilt">Whether azd builds the image and pushes it to the environment's registry.</param>
    /// <param name="runtimeImage">The image that provides the .NET runtime.</param>
    /// <param name="parameters">The collection that receives the file's parameters.</param>
    public static string Write(TopologyDeployment topology, bool isBuilt, string runtimeImage, BicepParameters parameters)
    {
        var environment = parameters.Declare(AzureEnvironment.EnvironmentName);
        var storage = parameters.Declare(AzureEnvironment.StorageName);
        var values = new BicepValues(parameters, topology.Secrets.Values);
        var groups = string.Concat(topology.Groups.Select(group => Write(topology, group, isBuilt, runtimeImage, parameters, values)));
        var partLines = string.Concat(NodeLauncher.WriteAgent(AgentParts)
            .Select((part, index) => $"  {{ name: '{GetPartSecret(index)}', value: {BicepText.Quote(part)} }}\n"));
        return $$"""
            // Deploys each node of {{topology.Topology.Name}} as a container app with its own file share.
            {{parameters}}{{values.Declarations}}
            resource environment 'Microsoft.App/managedEnvironments@2025-07-01' existing = {
              name: {{environment}}
            }

            resource storage 'Microsoft.Storage/storageAccounts@2024-01-01' existing = {
              name: {{storage}}
            }

            resource files 'Microsoft.Storage/storageAccounts/fileServices@2024-01-01' existing = {
              parent: storage
              name: 'default'
            }

            var nodeMounts = [
              { volumeName: 'data', mountPath: '{{NodeConfiguration.ContainerDataDirectory}}' }
              { volumeName: 'topology', mountPath: '{{NodeGroup.ScriptDirectory}}' }
              { volumeName: 'runtime', mountPath: '{{NodeRuntime.Directory}}' }
            ]
            {{groups}}
            // These secrets are too long for the digest. Each node's script contains a hash of the agent instead.
            var agentFiles = [
              { name: 'runtime-script', value: {{BicepText.QuoteMultiline(NodeRuntime.Script)}} }
            {{partLines}}]

            """;
    }

    private static string GetPartSecret(int index) => $"script-{index + 1}";
}
