// An Azure Managed Redis in place of the servers of a topology.
param location string = resourceGroup().location

@description('The name of the topology.')
param topology string

@description('What it is to clients: NoCluster or OSSCluster. It can not be changed later.')
param clusteringPolicy string

@description('The key vault that gets the connection string, password and URI; empty where programs read the access key themselves.')
param keyVaultName string = ''

@description('The smallest size; see the documentation of Azure Managed Redis for others.')
param sku string = 'Balanced_B0'

resource redis 'Microsoft.Cache/redisEnterprise@2025-07-01' = {
  name: take('${topology}-${uniqueString(resourceGroup().id)}', 60)
  location: location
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
    // Azure's default removes keys that expire when memory is short.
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
