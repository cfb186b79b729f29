# <source redis-secrets-backup.bicep>
