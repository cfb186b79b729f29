# <source launcher.sh>
#settings {
#settings   "Kind": "Standalone",
#settings   "Topology": "single",
#settings   "Shape": {
#settings     "Servers": 1,
#settings     "Sentinels": 0,
#settings     "ReplicasPerShard": 0
#settings   },
#settings   "Command": [
#settings     "valkey-server"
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
#settings     "save \u0022\u0022",
#settings     "appendonly yes"
#settings   ],
#settings   "UserConfiguration": [],
#settings   "Users": [],
#settings   "ServiceName": "",
#settings   "DetectionTime": "00:00:05",
#settings   "FailoverTimeout": "00:00:30",
#settings   "AvailabilityAfter": null,
#settings   "PasswordOverlap": "00:05:00",
#settings   "ConnectsByName": false,
#settings   "Launcher": "sh /topology/single.sh"
#settings }
#agent-hash <omitted>
