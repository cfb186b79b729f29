// Deploys api as a container app.
param location string = resourceGroup().location
param api_containerimage string
param cluster_outputs_hostname string
param cluster_outputs_name string
param pair_outputs_hostname string
param pair_outputs_name string
param redisenvironment_outputs_azure_container_apps_environment_id string
param redisenvironment_outputs_azure_container_registry_endpoint string
param redisenvironment_outputs_azure_container_registry_managed_identity_id string
param redisenvironment_outputs_managed_identity_client_id string = ''
param redisstore_outputs_name string
param single_outputs_hostname string
param single_outputs_name string
param watched_outputs_hostname string
param watched_outputs_name string

resource cluster_redis 'Microsoft.Cache/redisEnterprise@2025-07-01' existing = {
  name: cluster_outputs_name

  resource database 'databases' existing = {
    name: 'default'
  }
}

resource pair_redis 'Microsoft.Cache/redisEnterprise@2025-07-01' existing = {
  name: pair_outputs_name

  resource database 'databases' existing = {
    name: 'default'
  }
}

resource single_redis 'Microsoft.Cache/redisEnterprise@2025-07-01' existing = {
  name: single_outputs_name

  resource database 'databases' existing = {
    name: 'default'
  }
}

resource store 'Microsoft.App/jobs@2025-07-01' existing = {
  name: redisstore_outputs_name
}

#disable-next-line BCP077
var stored = toObject(store.listSecrets().value, secret => secret.name, secret => secret.value)

resource watched_redis 'Microsoft.Cache/redisEnterprise@2025-07-01' existing = {
  name: watched_outputs_name

  resource database 'databases' existing = {
    name: 'default'
  }
}

var secrets = [
  { name: 'value-3', value: stored['greeting'] }
  { name: 'value-4', value: '${single_redis.properties.hostName}:10000,ssl=true,password=${single_redis::database.listKeys().primaryKey}' }
  { name: 'value-9', value: '${pair_redis.properties.hostName}:10000,ssl=true,password=${pair_redis::database.listKeys().primaryKey}' }
  { name: 'value-14', value: '${watched_redis.properties.hostName}:10000,ssl=true,password=${watched_redis::database.listKeys().primaryKey}' }
  { name: 'value-19', value: '${cluster_redis.properties.hostName}:10000,ssl=true,password=${cluster_redis::database.listKeys().primaryKey}' }
  { name: 'value-24', value: 'group-1:6379,group-2:6379,group-3:6379,password=${stored['group-password']}' }
  { name: 'value-27', value: stored['group-password'] }
  { name: 'value-28', value: 'redis://:${uriComponent(stored['group-password'])}@group-1:6379' }
  { name: 'value-32', value: stored['existing-connectionstring'] }
  { name: 'value-33', value: single_redis::database.listKeys().primaryKey }
  { name: 'value-34', value: 'rediss://:${uriComponent(single_redis::database.listKeys().primaryKey)}@${single_redis.properties.hostName}:10000' }
  { name: 'value-35', value: pair_redis::database.listKeys().primaryKey }
  { name: 'value-36', value: 'rediss://:${uriComponent(pair_redis::database.listKeys().primaryKey)}@${pair_redis.properties.hostName}:10000' }
  { name: 'value-37', value: watched_redis::database.listKeys().primaryKey }
  { name: 'value-38', value: 'rediss://:${uriComponent(watched_redis::database.listKeys().primaryKey)}@${watched_redis.properties.hostName}:10000' }
  { name: 'value-39', value: cluster_redis::database.listKeys().primaryKey }
  { name: 'value-40', value: 'rediss://:${uriComponent(cluster_redis::database.listKeys().primaryKey)}@${cluster_redis.properties.hostName}:10000' }
]

resource app 'Microsoft.App/containerApps@2025-10-02-preview' = {
  name: 'api'
  location: location
  tags: { 'azd-service-name': 'api', 'aspire-resource-name': 'api' }
  identity: {
    type: 'UserAssigned'
    userAssignedIdentities: { '${redisenvironment_outputs_azure_container_registry_managed_identity_id}': {} }
  }
  properties: {
    environmentId: redisenvironment_outputs_azure_container_apps_environment_id
    configuration: {
      activeRevisionsMode: 'Single'
      registries: [{ server: redisenvironment_outputs_azure_container_registry_endpoint, identity: redisenvironment_outputs_azure_container_registry_managed_identity_id }]
      // All replicas share the ASP.NET Core data protection keys.
      runtime: { dotnet: { autoConfigureDataProtection: true } }
      secrets: secrets
      ingress: { external: true, transport: 'http', allowInsecure: false, targetPort: 5180, additionalPortMappings: [] }
    }
    template: {
      scale: { minReplicas: 1, maxReplicas: 10 }
      containers: [
        {
          name: 'api'
          image: api_containerimage
          args: []
          env: [
            { name: 'OTEL_DOTNET_EXPERIMENTAL_OTLP_RETRY', value: 'in_memory' }
            { name: 'ASPNETCORE_FORWARDEDHEADERS_ENABLED', value: 'true' }
            { name: 'HTTP_PORTS', value: '5180' }
            { name: 'GREETING', secretRef: 'value-3' }
            { name: 'ConnectionStrings__single', secretRef: 'value-4' }
            { name: 'SINGLE_HOST', value: single_outputs_hostname }
            { name: 'SINGLE_PORT', value: '10000' }
            { name: 'SINGLE_ENDPOINTS', value: '${single_outputs_hostname}:10000' }
            { name: 'SINGLE_MODE', value: 'master-replica' }
            { name: 'ConnectionStrings__pair', secretRef: 'value-9' }
            { name: 'PAIR_HOST', value: pair_outputs_hostname }
            { name: 'PAIR_PORT', value: '10000' }
            { name: 'PAIR_ENDPOINTS', value: '${pair_outputs_hostname}:10000' }
            { name: 'PAIR_MODE', value: 'master-replica' }
            { name: 'ConnectionStrings__watched', secretRef: 'value-14' }
            { name: 'WATCHED_HOST', value: watched_outputs_hostname }
            { name: 'WATCHED_PORT', value: '10000' }
            { name: 'WATCHED_ENDPOINTS', value: '${watched_outputs_hostname}:10000' }
            { name: 'WATCHED_MODE', value: 'master-replica' }
            { name: 'ConnectionStrings__cluster', secretRef: 'value-19' }
            { name: 'CLUSTER_HOST', value: cluster_outputs_hostname }
            { name: 'CLUSTER_PORT', value: '10000' }
            { name: 'CLUSTER_ENDPOINTS', value: '${cluster_outputs_hostname}:10000' }
            { name: 'CLUSTER_MODE', value: 'cluster' }
            { name: 'ConnectionStrings__group', secretRef: 'value-24' }
            { name: 'GROUP_HOST', value: 'group-1' }
            { name: 'GROUP_PORT', value: '6379' }
            { name: 'GROUP_PASSWORD', secretRef: 'value-27' }
            { name: 'GROUP_URI', secretRef: 'value-28' }
            { name: 'GROUP_ENDPOINTS', value: 'group-1:6379,group-2:6379,group-3:6379' }
            { name: 'GROUP_MODE', value: 'raft' }
            { name: 'GROUP_SERVICENAME', value: 'group' }
            { name: 'ConnectionStrings__existing', secretRef: 'value-32' }
            { name: 'SINGLE_PASSWORD', secretRef: 'value-33' }
            { name: 'SINGLE_URI', secretRef: 'value-34' }
            { name: 'PAIR_PASSWORD', secretRef: 'value-35' }
            { name: 'PAIR_URI', secretRef: 'value-36' }
            { name: 'WATCHED_PASSWORD', secretRef: 'value-37' }
            { name: 'WATCHED_URI', secretRef: 'value-38' }
            { name: 'CLUSTER_PASSWORD', secretRef: 'value-39' }
            { name: 'CLUSTER_URI', secretRef: 'value-40' }
            { name: 'AZURE_CLIENT_ID', value: redisenvironment_outputs_managed_identity_client_id }
            { name: 'SECRETS_DIGEST', value: guid(stored['redisenvironment-salt'], string(secrets)) }
          ]
        }
      ]
    }
  }
}
