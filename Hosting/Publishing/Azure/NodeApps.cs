using RedisTopologies.Hosting.Configuration;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>
/// Writes the container apps of a group of nodes: one for each, since replicas of one app have neither names nor folders of their own.
/// </summary>
internal static class NodeApps
{
    /// <summary>A container app has the names of its secrets in small letters.</summary>
    private static string SecretOf(string variable) => variable.ToLowerInvariant().Replace('_', '-');

    /// <summary>The parameter by which azd asks for the image of servers that have no public one.</summary>
    public static ParameterResource ImageParameterOf(RedisTopologyResource topology) =>
        new($"{topology.Name}-image", _ => topology.Settings.PublishedImage.ToString());

    /// <summary>The apps of one group; the names of what is declared begin with that of the group.</summary>
    private static string Write(TopologyDeployment topology, NodeGroup group, BicepParameters parameters)
    {
        var name = BicepText.Identifier(group.Name);
        var secrets = topology.Secrets.Select(secret =>
            (Variable: secret.Key, Value: parameters.Of(secret.Value.ValueExpression, isSecret: true))).ToArray();
        var ports = group.Ports;

        // An image that its operator builds is in a registry that only azd knows.
        var image = topology.Topology.Settings.Image is null
            ? parameters.Of($"{{{ImageParameterOf(topology.Topology).Name}.value}}")
            : BicepText.Quote(group.Image);
        var secretLines = string.Concat(
            secrets.Select(secret => $"        {{ name: '{SecretOf(secret.Variable)}', value: {secret.Value} }}\n"));
        var busLine = ports.BusPort is { } bus
            ? $"        additionalPortMappings: [{{ external: false, targetPort: {bus}, exposedPort: {bus} }}]\n"
            : string.Empty;
        var variableLines = string.Concat(
            secrets.Select(secret => $"            {{ name: '{secret.Variable}', secretRef: '{SecretOf(secret.Variable)}' }}\n"));
        var earlierApps = string.Concat(
            topology.Groups.TakeWhile(other => other != group).Select(other => $"    {BicepText.Identifier(other.Name)}_apps\n"));
        return $$"""

            var {{name}}_nodes = [{{string.Join(", ", group.Nodes.Select(BicepText.Quote))}}]
            var {{name}}_script = {{BicepText.QuoteLines(group.Script)}}

            resource {{name}}_shares 'Microsoft.Storage/storageAccounts/fileServices/shares@2024-01-01' = [for node in {{name}}_nodes: {
              parent: files
              name: node
              properties: {
                enabledProtocols: 'NFS'
                rootSquash: 'NoRootSquash'
                // The least that a premium share can have, in GiB.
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

            // One after the other: each hands over to those that run.
            @batchSize(1)
            resource {{name}}_apps 'Microsoft.App/containerApps@2025-07-01' = [for (node, index) in {{name}}_nodes: {
              name: node
              location: location
              properties: {
                environmentId: environment.id
                configuration: {
                  activeRevisionsMode: 'Single'
                  secrets: [
            {{secretLines}}        { name: 'script', value: {{name}}_script }
                  ]
                  ingress: {
                    external: false
                    transport: 'tcp'
                    targetPort: {{ports.Port}}
                    exposedPort: {{ports.Port}}
            {{busLine}}      }
                }
                template: {
                  terminationGracePeriodSeconds: 60
                  // Never two: they would have the same data.
                  scale: { minReplicas: 1, maxReplicas: 1 }
                  initContainers: [
                    {
                      // A new share belongs to root.
                      name: 'owner'
                      image: 'mcr.microsoft.com/azurelinux/base/core:3.0'
                      command: ['/bin/chown', '{{group.User}}:{{group.User}}', '{{NodeConfiguration.ContainerDataDirectory}}']
                      resources: { cpu: json('0.25'), memory: '0.5Gi' }
                      volumeMounts: [{ volumeName: 'data', mountPath: '{{NodeConfiguration.ContainerDataDirectory}}' }]
                    }
                  ]
                  containers: [
                    {
                      name: 'redis'
                      image: {{image}}
                      command: [{{string.Join(", ", group.Command().Select(BicepText.Quote))}}]
                      env: [
                        { name: '{{NodeGroup.NameVariable}}', value: node }
            {{variableLines}}          ]
                      resources: { cpu: json('0.5'), memory: '1Gi' }
                      volumeMounts: [
                        { volumeName: 'data', mountPath: '{{NodeConfiguration.ContainerDataDirectory}}' }
                        { volumeName: 'topology', mountPath: '{{NodeGroup.ScriptDirectory}}' }
                      ]
                    }
                  ]
                  volumes: [
                    { name: 'data', storageType: 'NfsAzureFile', storageName: node }
                    { name: 'topology', storageType: 'Secret', secrets: [{ secretRef: 'script', path: '{{group.ScriptFile}}' }] }
                  ]
                }
              }
              dependsOn: [
                {{name}}_storages[index]
            {{earlierApps}}  ]
            }]

            """;
    }

    /// <summary>The whole file of a topology.</summary>
    public static string Write(TopologyDeployment topology, BicepParameters parameters)
    {
        var environment = parameters.Of(AzureEnvironment.EnvironmentName);
        var storage = parameters.Of(AzureEnvironment.StorageName);
        var groups = string.Concat(topology.Groups.Select(group => Write(topology, group, parameters)));
        return $$"""
            // The nodes of {{topology.Topology.Name}}: a container app with a file share for each.
            {{parameters}}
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
            {{groups}}
            """;
    }
}
