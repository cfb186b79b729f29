// Deploys each node of pair as a container app with its own file share.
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

var nodeMounts = [
  { volumeName: 'data', mountPath: '/data' }
  { volumeName: 'topology', mountPath: '/topology' }
  { volumeName: 'runtime', mountPath: '/node-runtime' }
]

var pair_nodes = ['pair-1', 'pair-2']
var pair_script = '''
# <source launcher.sh>
#settings {
#settings   "Kind": "Replication",
#settings   "Topology": "pair",
#settings   "Shape": {
#settings     "Servers": 2,
#settings     "Sentinels": 0,
#settings     "ReplicasPerShard": 0
#settings   },
#settings   "Command": [
#settings     "redis-server"
#settings   ],
#settings   "Port": 6379,
#settings   "BusPort": 0,
#settings   "UsesTls": false,
#settings   "PeerTlsPort": 0,
#settings   "IsRaftNode": false,
#settings   "Configuration": [
#settings     "port 6379",
#settings     "bind * -::*",
#settings     "protected-mode no",
#settings     "dir /data",
#settings     "save 300 1",
#settings     "appendonly yes",
#settings     "replica-serve-stale-data yes",
#settings     "repl-diskless-sync-delay 0"
#settings   ],
#settings   "UserConfiguration": [
#settings     "maxmemory 100mb"
#settings   ],
#settings   "Users": [],
#settings   "ServiceName": "",
#settings   "DetectionTime": "00:00:05",
#settings   "FailoverTimeout": "00:00:30",
#settings   "AvailabilityAfter": null,
#settings   "PasswordOverlap": "00:30:00",
#settings   "ConnectsByName": true,
#settings   "Launcher": "sh /topology/pair.sh"
#settings }
#agent-hash <omitted>
'''
var pair_secrets = [
  { name: 'redis-password', value: stored['own-password'] }
  { name: 'peer-secret', value: stored['pair-node-secret'] }
  { name: 'script', value: pair_script }
]

resource pair_shares 'Microsoft.Storage/storageAccounts/fileServices/shares@2024-01-01' = [for node in pair_nodes: {
  parent: files
  name: node
  properties: {
    enabledProtocols: 'NFS'
    rootSquash: 'NoRootSquash'
    // The minimum size of a premium share, in GiB.
    shareQuota: 100
  }
}]

resource pair_storages 'Microsoft.App/managedEnvironments/storages@2025-07-01' = [for (node, index) in pair_nodes: {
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
    pair_shares[index]
  ]
}]

// Azure doesn't always wait for a revision to be ready before the next batch, so the agent also makes the nodes take turns.
@batchSize(1)
resource pair_apps 'Microsoft.App/containerApps@2025-07-01' = [for (node, index) in pair_nodes: {
  name: node
  location: location
  properties: {
    environmentId: environment.id
    configuration: {
      activeRevisionsMode: 'Single'
      secrets: concat(pair_secrets, agentFiles)
      ingress: {
        external: false
        transport: 'tcp'
        targetPort: 6379
        exposedPort: 6379
        additionalPortMappings: [
          { external: false, targetPort: 6390, exposedPort: 6390 }
        ]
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
          image: 'mcr.microsoft.com/dotnet/runtime:11.0'
          command: ['/bin/sh', '-c', 'chown 999:999 /data && exec /bin/sh /topology/_runtime.sh']
          resources: { cpu: json('0.25'), memory: '0.5Gi' }
          volumeMounts: nodeMounts
        }
      ]
      containers: [
        {
          name: 'redis'
          image: 'redis-topologies-test:7.0'
          command: ['/bin/sh', '/topology/pair.sh']
          env: [
            { name: 'NODE', value: node }
            { name: 'SECRETS_DIGEST', value: guid(stored['redisenvironment-salt'], string(pair_secrets)) }
            { name: 'REDIS_PASSWORD', secretRef: 'redis-password' }
            { name: 'PEER_SECRET', secretRef: 'peer-secret' }
          ]
          resources: { cpu: json('0.5'), memory: '1Gi' }
          // Azure stops the old revision once this probe passes. It can't check more than the port, because a node gets no
          // traffic from its peers, and so can't catch up, until then.
          probes: [{ type: 'Readiness', tcpSocket: { port: 6379 }, periodSeconds: 5, failureThreshold: 48 }]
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
            { secretRef: 'runtime-script', path: '_runtime.sh' }
            { secretRef: 'script', path: 'pair.sh' }
            { secretRef: 'script-1', path: 'pair.sh.1' }
            { secretRef: 'script-2', path: 'pair.sh.2' }
            { secretRef: 'script-3', path: 'pair.sh.3' }
            { secretRef: 'script-4', path: 'pair.sh.4' }
            { secretRef: 'script-5', path: 'pair.sh.5' }
            { secretRef: 'script-6', path: 'pair.sh.6' }
            { secretRef: 'script-7', path: 'pair.sh.7' }
            { secretRef: 'script-8', path: 'pair.sh.8' }
            { secretRef: 'script-9', path: 'pair.sh.9' }
            { secretRef: 'script-10', path: 'pair.sh.10' }
          ]
        }
      ]
    }
  }
  dependsOn: [
    pair_storages[index]
  ]
}]

// These secrets are too long for the digest. Each node's script contains a hash of the agent instead.
var agentFiles = [
  { name: 'runtime-script', value: '''
# <source runtime.sh>
''' }
  { name: 'script-1', value: '#agent <omitted>\n' }
  { name: 'script-2', value: '#agent <omitted>\n' }
  { name: 'script-3', value: '#agent <omitted>\n' }
  { name: 'script-4', value: '#agent <omitted>\n' }
  { name: 'script-5', value: '#agent <omitted>\n' }
  { name: 'script-6', value: '#agent <omitted>\n' }
  { name: 'script-7', value: '#agent <omitted>\n' }
  { name: 'script-8', value: '#agent <omitted>\n' }
  { name: 'script-9', value: '#agent <omitted>\n' }
  { name: 'script-10', value: '#agent <omitted>\n' }
]
