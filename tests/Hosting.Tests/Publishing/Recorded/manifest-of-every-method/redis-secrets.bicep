// Updates the application's secrets.
param location string = resourceGroup().location
@secure()
param orders_value string
@secure()
param own_password_value string
@secure()
param pair_node_secret_initial_value string
@secure()
param pair_node_secret_value string
@secure()
param redisenvironment_salt_value string
@secure()
param redisstore_force_value string
@secure()
param token_initial_value string
@secure()
param token_value string
param containerAppEnvironmentId string
param storeName string
param backupName string
#disable-next-line no-unused-params
param earlierNodes array

var unset = 131
var force = redisstore_force_value
var inputs = [
  { name: 'redisenvironment-salt', variable: '', value: '', initial: redisenvironment_salt_value, length: 0, remedy: '' }
  {
    name: 'orders'
    variable: 'AZURE_ORDERS'
    value: orders_value
    initial: ''
    length: 0
    remedy: 'Set it to the secret orders of the job redis-secrets, or choose a new value.'
  }
  {
    name: 'own-password'
    variable: 'AZURE_OWN_PASSWORD'
    value: own_password_value
    initial: ''
    length: 0
    remedy: 'Set it to the secret own-password of the job redis-secrets, or choose a new value.'
  }
  {
    name: 'pair-node-secret'
    variable: 'AZURE_PAIR_NODE_SECRET'
    value: pair_node_secret_value
    initial: pair_node_secret_initial_value
    length: 22
    remedy: 'Remove the variable and run azd env config unset infra.parameters.pair_node_secret, or choose a new value.'
  }
  {
    name: 'token'
    variable: 'AZURE_TOKEN'
    value: token_value
    initial: token_initial_value
    length: 8
    remedy: 'Remove the variable and run azd env config unset infra.parameters.token, or choose a new value.'
  }
]

resource pair_node 'Microsoft.App/containerApps@2025-07-01' existing = if (contains(earlierNodes, 'pair-1')) {
  name: 'pair-1'
}

var pair_names = {
  'redis-password': 'own-password'
  'peer-secret': 'pair-node-secret'
}
var pair_secrets = contains(earlierNodes, 'pair-1')
  ? map(pair_node!.listSecrets().value, secret => { name: pair_names[?secret.name] ?? '', value: secret.value })
  : []

var deployed = flatten([pair_secrets])

# <source redis-secrets.bicep>
