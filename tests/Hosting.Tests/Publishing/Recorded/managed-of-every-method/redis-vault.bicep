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
  name: 'store-f98103e9217f0992'
  properties: { value: stored['token'] }
}

resource copy1 'Microsoft.KeyVault/vaults/secrets@2023-07-01' = {
  parent: vault
  name: 'store-a854407f6fad42ba'
  properties: { value: stored['orders'] }
}

#disable-next-line outputs-should-not-contain-secrets
output store_digest string = guid(stored['redisenvironment-salt'], string([stored['token'], stored['orders']]))
