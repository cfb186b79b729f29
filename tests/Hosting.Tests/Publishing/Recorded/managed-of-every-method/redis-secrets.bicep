// Updates the application's secrets.
param location string = resourceGroup().location
@secure()
param redisenvironment_salt_value string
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
var salt = redisenvironment_salt_value
var inputs = [
  { name: 'redisenvironment-salt', variable: '', value: '', initial: salt, length: 0 }
  {
    name: 'token'
    variable: 'AZURE_TOKEN'
    value: token_value
    initial: token_initial_value
    length: 8
  }
]

var deployed = flatten([])

# <source redis-secrets.bicep>
