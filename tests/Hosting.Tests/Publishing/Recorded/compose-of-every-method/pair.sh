# <source launcher.sh>
#settings {
#settings   "Kind": "Replication",
#settings   "Topology": "pair",
#settings   "Shape": null,
#settings   "Command": [
#settings     "redis-server"
#settings   ],
#settings   "Port": 6379,
#settings   "BusPort": 0,
#settings   "UsesTls": false,
#settings   "PeerTlsPort": 0,
#settings   "IsRaftNode": false,
#settings   "Configuration": [
#settings     "port 6379",
#settings     "bind * -::*",
#settings     "protected-mode no",
#settings     "dir /data",
#settings     "save 300 1",
#settings     "appendonly yes",
#settings     "replica-serve-stale-data yes",
#settings     "repl-diskless-sync-delay 0"
#settings   ],
#settings   "UserConfiguration": [
#settings     "maxmemory 100mb"
#settings   ],
#settings   "Users": [],
#settings   "ServiceName": "",
#settings   "DetectionTime": "00:00:05",
#settings   "FailoverTimeout": "00:00:30",
#settings   "AvailabilityAfter": null,
#settings   "PasswordOverlap": "00:00:10",
#settings   "ConnectsByName": false,
#settings   "Launcher": "sh /topology/pair.sh"
#settings }
#agent-hash <omitted>
#agent <omitted>
