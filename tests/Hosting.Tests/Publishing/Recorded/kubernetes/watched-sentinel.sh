# <source launcher.sh>
#settings {
#settings   "Kind": "Sentinel",
#settings   "Topology": "watched",
#settings   "Shape": null,
#settings   "Command": [
#settings     "redis-server",
#settings     "--sentinel"
#settings   ],
#settings   "Port": 26379,
#settings   "BusPort": 0,
#settings   "UsesTls": false,
#settings   "PeerTlsPort": 0,
#settings   "IsRaftNode": false,
#settings   "Configuration": [
#settings     "port 26379",
#settings     "bind * -::*",
#settings     "protected-mode no",
#settings     "dir /data"
#settings   ],
#settings   "UserConfiguration": [],
#settings   "Users": [],
#settings   "ServiceName": "mymaster",
#settings   "DetectionTime": "00:00:05",
#settings   "FailoverTimeout": "00:00:30",
#settings   "AvailabilityAfter": null,
#settings   "PasswordOverlap": "00:05:00",
#settings   "ConnectsByName": false,
#settings   "Launcher": "sh /topology/watched-sentinel.sh"
#settings }
#agent-hash <omitted>
