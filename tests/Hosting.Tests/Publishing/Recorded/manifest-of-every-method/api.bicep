// Deploys api as a container app.
param location string = resourceGroup().location
param api_containerimage string
param redisenvironment_outputs_azure_container_apps_environment_id string
param redisenvironment_outputs_azure_container_registry_endpoint string
param redisenvironment_outputs_azure_container_registry_managed_identity_id string
param redisenvironment_outputs_managed_identity_client_id string = ''
param redisstore_outputs_name string

resource store 'Microsoft.App/jobs@2025-07-01' existing = {
  name: redisstore_outputs_name
}

#disable-next-line BCP077
var stored = toObject(store.listSecrets().value, secret => secret.name, secret => secret.value)

var secrets = [
  { name: 'value-5', value: 'pair-1:6379,pair-2:6379,password=${stored['own-password']}' }
  { name: 'value-6', value: 'pair-1:6379,pair-2:6379,password=${stored['own-password']}' }
  { name: 'value-9', value: stored['own-password'] }
  { name: 'value-10', value: 'redis://:${uriComponent(stored['own-password'])}@pair-1:6379' }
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
      ingress: { external: true, transport: 'http', allowInsecure: false, targetPort: 15181, additionalPortMappings: [{ external: false, targetPort: 8080, exposedPort: 8080 }] }
    }
    template: {
      scale: { minReplicas: 2, maxReplicas: 10 }
      containers: [
        {
          name: 'api'
          image: api_containerimage
          args: ['--Commit', '80412e7']
          env: [
            { name: 'OTEL_DOTNET_EXPERIMENTAL_OTLP_RETRY', value: 'in_memory' }
            { name: 'ASPNETCORE_FORWARDEDHEADERS_ENABLED', value: 'true' }
            { name: 'HTTP_PORTS', value: '15181;8080' }
            { name: 'HTTPS_PORTS', value: '' }
            { name: 'Redis__Mode', value: 'master-replica' }
            { name: 'ConnectionStrings__master-replica', secretRef: 'value-5' }
            { name: 'ConnectionStrings__master_replica', secretRef: 'value-6' }
            { name: 'MASTER_REPLICA_HOST', value: 'pair-1' }
            { name: 'MASTER_REPLICA_PORT', value: '6379' }
            { name: 'MASTER_REPLICA_PASSWORD', secretRef: 'value-9' }
            { name: 'MASTER_REPLICA_URI', secretRef: 'value-10' }
            { name: 'MASTER_REPLICA_ENDPOINTS', value: 'pair-1:6379,pair-2:6379' }
            { name: 'MASTER_REPLICA_MODE', value: 'master-replica' }
            { name: 'MASTER_REPLICA_REGION', value: 'north' }
            { name: 'AZURE_CLIENT_ID', value: redisenvironment_outputs_managed_identity_client_id }
            { name: 'SECRETS_DIGEST', value: guid(stored['redisenvironment-salt'], string(secrets)) }
          ]
          probes: [
            { type: 'Startup', httpGet: { path: '/alive', port: 15181, scheme: 'HTTP' }, initialDelaySeconds: 5, periodSeconds: 5, timeoutSeconds: 1, failureThreshold: 3, successThreshold: 1 }
            { type: 'Liveness', httpGet: { path: '/topologies', port: 15181, scheme: 'HTTP' }, initialDelaySeconds: 5, periodSeconds: 30, timeoutSeconds: 1, failureThreshold: 3, successThreshold: 1 }
            { type: 'Readiness', httpGet: { path: '/health', port: 15181, scheme: 'HTTP' }, initialDelaySeconds: 5, periodSeconds: 5, timeoutSeconds: 1, failureThreshold: 3, successThreshold: 1 }
          ]
        }
      ]
    }
  }
}
