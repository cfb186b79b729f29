# <source managed-redis-size.bicep>
