// Deploys web as a container app.
param location string = resourceGroup().location
param redisenvironment_outputs_azure_container_apps_environment_default_domain string
param redisenvironment_outputs_azure_container_apps_environment_id string
param redisenvironment_outputs_azure_container_registry_endpoint string
param redisenvironment_outputs_azure_container_registry_managed_identity_id string
param redisenvironment_outputs_managed_identity_client_id string = ''
param redisstore_outputs_name string
param web_containerimage string

resource store 'Microsoft.App/jobs@2025-07-01' existing = {
  name: redisstore_outputs_name
}

#disable-next-line BCP077
var stored = toObject(store.listSecrets().value, secret => secret.name, secret => secret.value)

var secrets = [
  { name: 'value-3', value: 'pair-1:6379,pair-2:6379,password=${stored['own-password']}' }
  { name: 'value-4', value: 'pair-1:6379,pair-2:6379,password=${stored['own-password']}' }
  { name: 'value-7', value: stored['own-password'] }
  { name: 'value-8', value: 'redis://:${uriComponent(stored['own-password'])}@pair-1:6379' }
]

resource app 'Microsoft.App/containerApps@2025-10-02-preview' = {
  name: 'web'
  location: location
  tags: { 'azd-service-name': 'web', 'aspire-resource-name': 'web' }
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
      ingress: { external: true, transport: 'http2', allowInsecure: false, targetPort: 15181, additionalPortMappings: [] }
    }
    template: {
      scale: { minReplicas: 1, maxReplicas: 10 }
      containers: [
        {
          name: 'web'
          image: web_containerimage
          args: []
          env: [
            { name: 'OTEL_DOTNET_EXPERIMENTAL_OTLP_RETRY', value: 'in_memory' }
            { name: 'HTTP_PORTS', value: '15181' }
            { name: 'Redis__Mode', value: 'master-replica' }
            { name: 'ConnectionStrings__master-replica', secretRef: 'value-3' }
            { name: 'ConnectionStrings__master_replica', secretRef: 'value-4' }
            { name: 'MASTER_REPLICA_HOST', value: 'pair-1' }
            { name: 'MASTER_REPLICA_PORT', value: '6379' }
            { name: 'MASTER_REPLICA_PASSWORD', secretRef: 'value-7' }
            { name: 'MASTER_REPLICA_URI', secretRef: 'value-8' }
            { name: 'MASTER_REPLICA_ENDPOINTS', value: 'pair-1:6379,pair-2:6379' }
            { name: 'MASTER_REPLICA_MODE', value: 'master-replica' }
            { name: 'MASTER_REPLICA_REGION', value: 'north' }
            { name: 'API_HTTP', value: 'https://api.${redisenvironment_outputs_azure_container_apps_environment_default_domain}' }
            { name: 'services__api__http__0', value: 'https://api.${redisenvironment_outputs_azure_container_apps_environment_default_domain}' }
            { name: 'API_HTTPS', value: 'https://api.${redisenvironment_outputs_azure_container_apps_environment_default_domain}' }
            { name: 'services__api__https__0', value: 'https://api.${redisenvironment_outputs_azure_container_apps_environment_default_domain}' }
            { name: 'API_ADMIN', value: 'http://api:8080' }
            { name: 'services__api__admin__0', value: 'http://api:8080' }
            { name: 'STORE_REDIS', value: 'tcp://store:6400' }
            { name: 'services__store__redis__0', value: 'tcp://store:6400' }
            { name: 'services__docs__default__0', value: 'https://docs.example/' }
            { name: 'docs', value: 'https://docs.example/' }
            { name: 'PAY', value: 'https://pay.example/' }
            { name: 'services__pay__https__0', value: 'https://pay.example/' }
            { name: 'AZURE_CLIENT_ID', value: redisenvironment_outputs_managed_identity_client_id }
            { name: 'SECRETS_DIGEST', value: guid(stored['redisenvironment-salt'], string(secrets)) }
          ]
        }
      ]
    }
  }
}
