// Updates the application's secrets.
param location string = resourceGroup().location
@secure()
param existing_connectionstring_value string
@secure()
param greeting_value string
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
@secure()
param redisstore_force_value string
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
    name: 'existing-connectionstring'
    variable: 'AZURE_EXISTING_CONNECTIONSTRING'
    value: existing_connectionstring_value
    initial: ''
    length: 0
    remedy: 'Set it to the secret existing-connectionstring of the job redis-secrets, or choose a new value.'
  }
  {
    name: 'greeting'
    variable: 'AZURE_GREETING'
    value: greeting_value
    initial: ''
    length: 0
    remedy: 'Set it to the secret greeting of the job redis-secrets, or choose a new value.'
  }
  {
    name: 'group-password'
    variable: 'AZURE_GROUP_PASSWORD'
    value: group_password_value
    initial: group_password_initial_value
    length: 22
    remedy: 'Remove the variable and run azd env config unset infra.parameters.group_password, or choose a new value.'
  }
  {
    name: 'group-raft-secret'
    variable: 'AZURE_GROUP_RAFT_SECRET'
    value: group_raft_secret_value
    initial: group_raft_secret_initial_value
    length: 22
    remedy: 'Remove the variable and run azd env config unset infra.parameters.group_raft_secret, or choose a new value.'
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
