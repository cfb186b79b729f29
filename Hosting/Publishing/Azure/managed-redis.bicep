// Deploys an Azure Managed Redis instance in place of a topology's nodes.
param location string = resourceGroup().location

@description('The name of the instance.')
param name string

@description('The clustering policy: NoCluster or OSSCluster. The policy cannot be changed after deployment.')
param clusteringPolicy string

@description('The key vault that stores the connection string, password and URI. Empty if the apps read the access key directly.')
param keyVaultName string = ''

@description('The SKU, as selected by managed-redis-size.bicep.')
param sku string

@description('The region of the instance, as selected by managed-redis-size.bicep.')
param region string = location

resource redis 'Microsoft.Cache/redisEnterprise@2025-07-01' = {
  name: name
  location: region
  sku: {
    name: sku
  }
  properties: {
    minimumTlsVersion: '1.2'
    highAvailability: 'Enabled'
    publicNetworkAccess: 'Enabled'
  }
}

resource database 'Microsoft.Cache/redisEnterprise/databases@2025-07-01' = {
  parent: redis
  name: 'default'
  properties: {
    port: 10000
    clientProtocol: 'Encrypted'
    clusteringPolicy: clusteringPolicy
    // Azure's default policy would evict keys that have a TTL when memory is low.
    evictionPolicy: 'NoEviction'
    accessKeysAuthentication: 'Enabled'
    persistence: {
      aofEnabled: true
      aofFrequency: '1s'
    }
  }
}

resource vault 'Microsoft.KeyVault/vaults@2023-07-01' existing = if (!empty(keyVaultName)) {
  name: keyVaultName
}

resource secret 'Microsoft.KeyVault/vaults/secrets@2023-07-01' = if (!empty(keyVaultName)) {
  parent: vault
  name: 'connectionString'
  properties: {
    value: '${redis.properties.hostName}:10000,ssl=true,password=${database.listKeys().primaryKey}'
  }
}

resource passwordSecret 'Microsoft.KeyVault/vaults/secrets@2023-07-01' = if (!empty(keyVaultName)) {
  parent: vault
  name: 'password'
  properties: {
    value: database.listKeys().primaryKey
  }
}

resource uriSecret 'Microsoft.KeyVault/vaults/secrets@2023-07-01' = if (!empty(keyVaultName)) {
  parent: vault
  name: 'uri'
  properties: {
    value: 'rediss://:${uriComponent(database.listKeys().primaryKey)}@${redis.properties.hostName}:10000'
  }
}

output name string = redis.name
output hostName string = redis.properties.hostName
