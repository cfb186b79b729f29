# <source managed-redis.bicep>
