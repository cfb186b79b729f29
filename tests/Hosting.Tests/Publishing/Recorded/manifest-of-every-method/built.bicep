// Deploys built as a container app.
param location string = resourceGroup().location
param built_containerimage string
param redisenvironment_outputs_azure_container_apps_environment_id string
param redisenvironment_outputs_azure_container_registry_endpoint string
param redisenvironment_outputs_azure_container_registry_managed_identity_id string
param redisenvironment_outputs_managed_identity_client_id string = ''

var secrets = [
]

resource app 'Microsoft.App/containerApps@2025-10-02-preview' = {
  name: 'built'
  location: location
  tags: { 'azd-service-name': 'built', 'aspire-resource-name': 'built' }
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
    }
    template: {
      scale: { minReplicas: 1, maxReplicas: 10 }
      containers: [
        {
          name: 'built'
          image: built_containerimage
          command: ['/bin/sh']
          args: ['-c', 'exec redis-server']
          env: [
            { name: 'AZURE_CLIENT_ID', value: redisenvironment_outputs_managed_identity_client_id }
          ]
        }
      ]
    }
  }
}
