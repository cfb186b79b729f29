// Copies the environment variables that contain secret parameters to the key vault that the apps read.
#disable-next-line no-unused-params
param location string = resourceGroup().location
param redisstore_outputs_name string
param keyVaultName string

resource store 'Microsoft.App/jobs@2025-07-01' existing = {
  name: redisstore_outputs_name
}

#disable-next-line BCP077
var stored = toObject(store.listSecrets().value, secret => secret.name, secret => secret.value)

resource vault 'Microsoft.KeyVault/vaults@2023-07-01' existing = {
  name: keyVaultName
}

resource copy0 'Microsoft.KeyVault/vaults/secrets@2023-07-01' = {
  parent: vault
  name: 'api-37a77be39a30e18a'
  properties: { value: stored['greeting'] }
}

resource copy1 'Microsoft.KeyVault/vaults/secrets@2023-07-01' = {
  parent: vault
  name: 'api-324ebcf44c7151e9'
  properties: { value: stored['single-connectionstring'] }
}

resource copy2 'Microsoft.KeyVault/vaults/secrets@2023-07-01' = {
  parent: vault
  name: 'api-b6427b74f5f6fad4'
  properties: { value: stored['pair-connectionstring'] }
}

resource copy3 'Microsoft.KeyVault/vaults/secrets@2023-07-01' = {
  parent: vault
  name: 'api-3b25b111607a365c'
  properties: { value: stored['watched-connectionstring'] }
}

resource copy4 'Microsoft.KeyVault/vaults/secrets@2023-07-01' = {
  parent: vault
  name: 'api-64b464395ba1aa8a'
  properties: { value: stored['cluster-connectionstring'] }
}

resource copy5 'Microsoft.KeyVault/vaults/secrets@2023-07-01' = {
  parent: vault
  name: 'api-747c7f5d83ddb1c5'
  properties: { value: stored['group-connectionstring'] }
}

resource copy6 'Microsoft.KeyVault/vaults/secrets@2023-07-01' = {
  parent: vault
  name: 'api-2b5e26c6ea4c1fa4'
  properties: { value: stored['existing-connectionstring'] }
}

#disable-next-line outputs-should-not-contain-secrets
output api_digest string = guid(stored['redisenvironment-salt'], string([stored['greeting'], stored['single-connectionstring'], stored['pair-connectionstring'], stored['watched-connectionstring'], stored['cluster-connectionstring'], stored['group-connectionstring'], stored['existing-connectionstring']]))
