// Prepares for redis-secrets.bicep, which updates the secret store. A template can't read and write the same resource, so this one copies
// the store's secrets to a second job. Neither job ever runs.
param location string = resourceGroup().location

param containerAppEnvironmentId string

@description('The storage account of the nodes.')
param storageName string = 'unused'

@description('The first node of each topology, separated by commas.')
param firstNodes string = ''

var nodes = empty(firstNodes) ? [] : split(firstNodes, ',')

var template = {
  containers: [{ name: 'unused', image: 'mcr.microsoft.com/azurelinux/base/core:3.0', command: ['/bin/true'] }]
}

@onlyIfNotExists()
resource store 'Microsoft.App/jobs@2025-07-01' = {
  name: 'redis-secrets'
  location: location
  tags: { state: 'empty' }
  properties: {
    environmentId: containerAppEnvironmentId
    configuration: {
      triggerType: 'Manual'
      replicaTimeout: 60
      manualTriggerConfig: { parallelism: 1, replicaCompletionCount: 1 }
      #disable-next-line use-secure-value-for-secure-inputs
      secrets: [{ name: 'format--version', value: '1' }]
    }
    template: template
  }
}

resource backup 'Microsoft.App/jobs@2025-07-01' = {
  name: 'redis-secrets-backup'
  location: location
  properties: {
    environmentId: containerAppEnvironmentId
    configuration: {
      triggerType: 'Manual'
      replicaTimeout: 60
      manualTriggerConfig: { parallelism: 1, replicaCompletionCount: 1 }
      #disable-next-line BCP077
      secrets: map(store.listSecrets().value, secret => { name: secret.name, value: secret.value })
    }
    template: template
  }
}

// A template fails if it reads a node that doesn't exist. To find the nodes that do, create their shares with a mark. A share without the
// mark was created with its node.
@onlyIfNotExists()
resource shares 'Microsoft.Storage/storageAccounts/fileServices/shares@2024-01-01' = [for node in nodes: {
  name: '${storageName}/default/${node}'
  properties: {
    enabledProtocols: 'NFS'
    rootSquash: 'NoRootSquash'
    shareQuota: 100
    metadata: { reserved: 'true' }
  }
}]

output storeName string = store.name
output backupName string = backup.name

@description('The nodes that were deployed before the store had any secrets. The other items are empty.')
output earlierNodes array = [
  for (node, index) in nodes: store.tags.?state == 'empty' && shares[index].properties.?metadata.?reserved != 'true' ? node : ''
]
