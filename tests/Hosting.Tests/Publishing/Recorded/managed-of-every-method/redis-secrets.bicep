// Updates the application's secrets.
param location string = resourceGroup().location
@secure()
param orders_value string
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
    name: 'token'
    variable: 'AZURE_TOKEN'
    value: token_value
    initial: token_initial_value
    length: 8
    remedy: 'Remove the variable and run azd env config unset infra.parameters.token, or choose a new value.'
  }
]

var deployed = flatten([])

# <source redis-secrets.bicep>
