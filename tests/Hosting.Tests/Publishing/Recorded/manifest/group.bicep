// Deploys each node of group as a container app with its own file share.
param location string = resourceGroup().location
param redisenvironment_outputs_azure_container_apps_environment_name string
param redisenvironment_outputs_storage_name string
param redisstore_outputs_name string

resource store 'Microsoft.App/jobs@2025-07-01' existing = {
  name: redisstore_outputs_name
}

#disable-next-line BCP077
var stored = toObject(store.listSecrets().value, secret => secret.name, secret => secret.value)

resource environment 'Microsoft.App/managedEnvironments@2025-07-01' existing = {
  name: redisenvironment_outputs_azure_container_apps_environment_name
}

resource storage 'Microsoft.Storage/storageAccounts@2024-01-01' existing = {
  name: redisenvironment_outputs_storage_name
}

resource files 'Microsoft.Storage/storageAccounts/fileServices@2024-01-01' existing = {
  parent: storage
  name: 'default'
}

var group_nodes = ['group-1', 'group-2', 'group-3']
var group_script = '''
#!/bin/sh
# Starts a node of group, then forms and repairs the topology. Usage: sh FILE [start|ready|alive|leave].
# shellcheck disable=SC2034,SC2317,SC2329
# If this file was saved with CRLF line endings, line_end contains a CR, and the script reruns itself with the CRs removed.
line_end=
[ -z "$line_end" ] || exec sh -c "$(tr -d '\r' <"$0")" "$0" "$@" # This comment absorbs the CR on this line.

nodes='group-1 group-2 group-3'
servers='group-1 group-2 group-3'
sentinels=''
masters='1'
port='6379'
server='/app/RaftNode'
arguments=''
server_port='6379'
idle_port='6379'
sentinel_port='26379'
availability_seconds=''
user_passwords=''

# <source node.sh>

# <source secrets.sh>

# <source rotation.sh>

# <source revisions.sh>

# <source lifecycle.sh>

settings() {
  cat <<END
# Written at every start of the node.
port 6379
bind * -::*
protected-mode no
dir /data
requirepass "$password"
raft.enabled yes
raft.port 16379
raft.addr $announced_host:16379
raft.client-addr $announced_host:6379
cluster-service-name group
raft.secret "$peer_secret"
http-bind * -::*
http-port 9180
END
}

# <source raftnode.sh>

# <source raft.sh>

run "$@"
'''
var group_secrets = [
  { name: 'redis-password', value: stored['group-password'] }
  { name: 'peer-secret', value: stored['group-raft-secret'] }
  { name: 'script', value: group_script }
]

resource group_shares 'Microsoft.Storage/storageAccounts/fileServices/shares@2024-01-01' = [for node in group_nodes: {
  parent: files
  name: node
  properties: {
    enabledProtocols: 'NFS'
    rootSquash: 'NoRootSquash'
    // The minimum size of a premium share, in GiB.
    shareQuota: 100
  }
}]

resource group_storages 'Microsoft.App/managedEnvironments/storages@2025-07-01' = [for (node, index) in group_nodes: {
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
    group_shares[index]
  ]
}]

// Azure doesn't always wait for a revision to be ready before the next batch, so the script also makes the nodes take turns.
@batchSize(1)
resource group_apps 'Microsoft.App/containerApps@2025-07-01' = [for (node, index) in group_nodes: {
  name: node
  location: location
  properties: {
    environmentId: environment.id
    configuration: {
      activeRevisionsMode: 'Single'
      secrets: group_secrets
      ingress: {
        external: false
        transport: 'tcp'
        targetPort: 6379
        exposedPort: 6379
        additionalPortMappings: [{ external: false, targetPort: 16379, exposedPort: 16379 }]
      }
    }
    template: {
      terminationGracePeriodSeconds: 60
      // Run exactly one replica, because a second one would write to the same share.
      scale: { minReplicas: 1, maxReplicas: 1 }
      initContainers: [
        {
          // A new share is owned by root, so change its owner to the server's user.
          name: 'owner'
          image: 'mcr.microsoft.com/azurelinux/base/core:3.0'
          command: ['/bin/chown', '999:999', '/data']
          resources: { cpu: json('0.25'), memory: '0.5Gi' }
          volumeMounts: [{ volumeName: 'data', mountPath: '/data' }]
        }
      ]
      containers: [
        {
          name: 'redis'
          image: 'registry.example/raftnode:1.0'
          command: ['/bin/sh', '/topology/group.sh']
          env: [
            { name: 'NODE', value: node }
            { name: 'SECRETS_DIGEST', value: guid(stored['redisenvironment-salt'], string(group_secrets)) }
            { name: 'OTEL_SERVICE_NAME', value: node }
            { name: 'REDIS_PASSWORD', secretRef: 'redis-password' }
            { name: 'PEER_SECRET', secretRef: 'peer-secret' }
          ]
          resources: { cpu: json('0.5'), memory: '1Gi' }
          // Azure stops the old revision once this probe passes. It can't check more than the port, because a node gets no
          // traffic from its peers, and so can't catch up, until then.
          probes: [{ type: 'Readiness', tcpSocket: { port: 6379 }, periodSeconds: 5, failureThreshold: 48 }]
          volumeMounts: [
            { volumeName: 'data', mountPath: '/data' }
            { volumeName: 'topology', mountPath: '/topology' }
          ]
        }
      ]
      volumes: [
        { name: 'data', storageType: 'NfsAzureFile', storageName: node }
        { name: 'topology', storageType: 'Secret', secrets: [{ secretRef: 'script', path: 'group.sh' }] }
      ]
    }
  }
  dependsOn: [
    group_storages[index]
  ]
}]
