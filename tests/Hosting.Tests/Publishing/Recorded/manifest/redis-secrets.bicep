// Updates the application's secrets.
param location string = resourceGroup().location
@secure()
param group_password_initial_value string
@secure()
param group_password_value string
@secure()
param group_raft_secret_initial_value string
@secure()
param group_raft_secret_value string
@secure()
param redisenvironment_salt_value string
param containerAppEnvironmentId string
param storeName string
param backupName string
#disable-next-line no-unused-params
param earlierNodes array

var unset = 131
var salt = redisenvironment_salt_value
var inputs = [
  { name: 'redisenvironment-salt', variable: '', value: '', initial: salt, length: 0 }
  {
    name: 'group-password'
    variable: 'AZURE_GROUP_PASSWORD'
    value: group_password_value
    initial: group_password_initial_value
    length: 22
  }
  {
    name: 'group-raft-secret'
    variable: 'AZURE_GROUP_RAFT_SECRET'
    value: group_raft_secret_value
    initial: group_raft_secret_initial_value
    length: 22
  }
]

resource group_node 'Microsoft.App/containerApps@2025-07-01' existing = if (contains(earlierNodes, 'group-1')) {
  name: 'group-1'
}

var group_names = {
  'redis-password': 'group-password'
  'peer-secret': 'group-raft-secret'
}
var group_secrets = contains(earlierNodes, 'group-1')
  ? map(group_node!.listSecrets().value, secret => { name: group_names[?secret.name] ?? '', value: secret.value })
  : []

var deployed = flatten([group_secrets])

# <source redis-secrets.bicep>
