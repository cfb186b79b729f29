# yaml-language-server: $schema=https://raw.githubusercontent.com/Azure/azure-dev/main/schemas/v1.0/azure.yaml.json

# The project file for the Azure Developer CLI (azd). See docs/reference/azure.md.
name: redis-topologies
services:
  app:
    language: dotnet
    project: ./AppHost/AppHost.csproj
    host: containerapp
