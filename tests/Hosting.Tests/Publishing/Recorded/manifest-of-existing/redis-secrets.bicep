// Updates the application's secrets.
param location string = resourceGroup().location
@secure()
param cluster_connectionstring_value string
@secure()
param existing_connectionstring_value string
@secure()
param greeting_value string
@secure()
param group_connectionstring_value string
@secure()
param pair_connectionstring_value string
@secure()
param redisenvironment_salt_value string
@secure()
param redisstore_force_value string
@secure()
param single_connectionstring_value string
@secure()
param watched_connectionstring_value string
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
    name: 'cluster-connectionstring'
    variable: 'AZURE_CLUSTER_CONNECTIONSTRING'
    value: cluster_connectionstring_value
    initial: ''
    length: 0
    remedy: 'Set it to the secret cluster-connectionstring of the job redis-secrets, or choose a new value.'
  }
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
    name: 'group-connectionstring'
    variable: 'AZURE_GROUP_CONNECTIONSTRING'
    value: group_connectionstring_value
    initial: ''
    length: 0
    remedy: 'Set it to the secret group-connectionstring of the job redis-secrets, or choose a new value.'
  }
  {
    name: 'pair-connectionstring'
    variable: 'AZURE_PAIR_CONNECTIONSTRING'
    value: pair_connectionstring_value
    initial: ''
    length: 0
    remedy: 'Set it to the secret pair-connectionstring of the job redis-secrets, or choose a new value.'
  }
  {
    name: 'single-connectionstring'
    variable: 'AZURE_SINGLE_CONNECTIONSTRING'
    value: single_connectionstring_value
    initial: ''
    length: 0
    remedy: 'Set it to the secret single-connectionstring of the job redis-secrets, or choose a new value.'
  }
  {
    name: 'watched-connectionstring'
    variable: 'AZURE_WATCHED_CONNECTIONSTRING'
    value: watched_connectionstring_value
    initial: ''
    length: 0
    remedy: 'Set it to the secret watched-connectionstring of the job redis-secrets, or choose a new value.'
  }
]

var deployed = flatten([])

# <source redis-secrets.bicep>
