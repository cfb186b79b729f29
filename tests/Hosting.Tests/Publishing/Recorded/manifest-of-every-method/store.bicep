// Deploys store as a container app.
param location string = resourceGroup().location
param greeting_value string
param redisenvironment_outputs_azure_container_apps_environment_id string
param redisenvironment_outputs_azure_container_registry_endpoint string
param redisenvironment_outputs_azure_container_registry_managed_identity_id string
param redisenvironment_outputs_managed_identity_client_id string = ''
param redisstore_outputs_name string
param suffix_value string
param user_value string

resource store 'Microsoft.App/jobs@2025-07-01' existing = {
  name: redisstore_outputs_name
}

#disable-next-line BCP077
var stored = toObject(store.listSecrets().value, secret => secret.name, secret => secret.value)

var secrets = [
  { name: 'value-4', value: stored['token'] }
  { name: 'value-7', value: stored['orders'] }
]

resource app 'Microsoft.App/containerApps@2025-10-02-preview' = {
  name: 'store'
  location: location
  tags: { 'azd-service-name': 'store', 'aspire-resource-name': 'store' }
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
      ingress: { external: false, transport: 'tcp', exposedPort: 6400, targetPort: 6400, additionalPortMappings: [] }
    }
    template: {
      scale: { minReplicas: 1, maxReplicas: 10 }
      containers: [
        {
          name: 'store'
          image: 'redis-topologies-test:7.0'
          command: ['redis-server']
          args: ['--port', '6400', '--protected-mode', 'no', '--save', '']
          env: [
            { name: 'PORT', value: '6400' }
            { name: 'GREETING', value: greeting_value }
            { name: 'PRICE', value: '$5 or $$6' }
            { name: 'SUFFIX', value: suffix_value }
            { name: 'TOKEN', secretRef: 'value-4' }
            { name: 'OWNER', value: user_value }
            { name: 'COLLECTOR', value: 'http://collector.example' }
            { name: 'ConnectionStrings__orders', secretRef: 'value-7' }
            { name: 'ConnectionStrings__banner', value: 'text=${greeting_value}' }
            { name: 'API_TLS', value: 'True' }
            { name: 'API_ADMIN', value: 'http://api:8080' }
            { name: 'AZURE_CLIENT_ID', value: redisenvironment_outputs_managed_identity_client_id }
            { name: 'SECRETS_DIGEST', value: guid(stored['redisenvironment-salt'], string(secrets)) }
          ]
        }
      ]
    }
  }
}
