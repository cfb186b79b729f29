# <source redis-environment.bicep>
