# <source launcher.sh>
#settings {
#settings   "Kind": "Raft",
#settings   "Topology": "group",
#settings   "Shape": null,
#settings   "Command": [
#settings     "/app/RaftNode"
#settings   ],
#settings   "Port": 6379,
#settings   "BusPort": 16379,
#settings   "UsesTls": false,
#settings   "PeerTlsPort": 0,
#settings   "IsRaftNode": true,
#settings   "Configuration": [
#settings     "port 6379",
#settings     "bind * -::*",
#settings     "protected-mode no",
#settings     "dir /data",
#settings     "raft.enabled yes",
#settings     "raft.port 16379",
#settings     "raft.addr @host@:16379",
#settings     "raft.client-addr @host@:6379",
#settings     "cluster-service-name group",
#settings     "raft.secret @secret@",
#settings     "http-bind * -::*",
#settings     "http-port 9180"
#settings   ],
#settings   "UserConfiguration": [],
#settings   "Users": [],
#settings   "ServiceName": "group",
#settings   "DetectionTime": "00:00:05",
#settings   "FailoverTimeout": "00:00:30",
#settings   "AvailabilityAfter": null,
#settings   "PasswordOverlap": "00:05:00",
#settings   "ConnectsByName": false,
#settings   "Launcher": "sh /topology/group.sh"
#settings }
#agent-hash <omitted>
