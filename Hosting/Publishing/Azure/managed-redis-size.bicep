// Selects the size and region of an Azure Managed Redis instance for managed-redis.bicep. An existing instance keeps both unless the user
// sets them. A template fails if it reads an instance that doesn't exist, so this one creates the instance first.
param location string = resourceGroup().location

@description('The name of the topology.')
param topology string

@description('The SKU that the user set, or a placeholder that azd generated.')
param redisSku string

@description('The region that the user set, or a placeholder that azd generated. The region cannot be changed after deployment.')
param redisLocation string

@description('The length of a placeholder.')
param unsetLength string

var hasSku = !empty(redisSku) && length(redisSku) != int(unsetLength)
var hasLocation = !empty(redisLocation) && length(redisLocation) != int(unsetLength)

@onlyIfNotExists()
resource redis 'Microsoft.Cache/redisEnterprise@2025-07-01' = {
  name: take('${topology}-${uniqueString(resourceGroup().id)}', 60)
  location: hasLocation ? redisLocation : location
  sku: {
    // The default is the smallest size.
    name: hasSku ? redisSku : 'Balanced_B0'
  }
  properties: {
    minimumTlsVersion: '1.2'
    highAvailability: 'Enabled'
    publicNetworkAccess: 'Enabled'
  }
}

output name string = redis.name
output sku string = hasSku ? redisSku : redis.sku.name
output region string = hasLocation ? redisLocation : redis.location
