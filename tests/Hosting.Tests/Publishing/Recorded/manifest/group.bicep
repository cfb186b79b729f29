// Deploys each node of group as a container app with its own file share.
param location string = resourceGroup().location
@secure()
param group_password_value string
@secure()
param group_raft_secret_value string
param redisenvironment_outputs_azure_container_apps_environment_name string
param redisenvironment_outputs_storage_name string
@secure()
param redisenvironment_salt_value string = newGuid()

resource environment 'Microsoft.App/managedEnvironments@2025-07-01' existing = {
  name: redisenvironment_outputs_azure_container_apps_environment_name
}

resource storage 'Microsoft.Storage/storageAccounts@2024-01-01' existing = {
  name: redisenvironment_outputs_storage_name
}

resource files 'Microsoft.Storage/storageAccounts/fileServices@2024-01-01' existing = {
  parent: storage
  name: 'default'
}

var group_nodes = ['group-1', 'group-2', 'group-3']
var group_script = '''
#!/bin/sh
# Starts a node of group, then forms and repairs the topology. Usage: sh FILE [start|ready|alive|leave].
# If this file was saved with CRLF line endings, line_end contains a CR, and the script reruns itself with the CRs removed.
line_end=
[ -z "$line_end" ] || exec sh -c "$(tr -d '\r' <"$0")" "$0" "$@" # This comment absorbs the CR on this line.

nodes='group-1 group-2 group-3'
port='6379'
server='/app/RaftNode'
arguments=''
servers='group-1 group-2 group-3'
server_port='6379'
idle_port='6379'
sentinels=''
sentinel_port='26379'
user_passwords=''

node=$NODE
configuration=/tmp/node.conf
log() { echo "$node: $*"; }

# Strip trailing line breaks from secrets, as RedisLib does. Secrets created with echo or an editor often end with one.
line_breaks=$(printf '\n\r')
trimmed() { printf %s "${1%"${1##*[!$line_breaks]}"}"; }
[ -z "${REDIS_PASSWORD-}" ] || REDIS_PASSWORD=$(trimmed "$REDIS_PASSWORD")
[ -z "${PEER_SECRET-}" ] || PEER_SECRET=$(trimmed "$PEER_SECRET")
case ${REDIS_PASSWORD-}${PEER_SECRET-} in
  *[$line_breaks]*) log 'cannot start: REDIS_PASSWORD or PEER_SECRET contains a line break. Use a single-line value.' && exit 1 ;;
esac

# Reject empty secrets. An empty password would let any client connect.
[ -n "${REDIS_PASSWORD-none}" ] && [ -n "${PEER_SECRET-none}" ] ||
  { log 'cannot start: REDIS_PASSWORD or PEER_SECRET is empty. Fill in all values in the published .env files.' && exit 1; }

# Escapes a value for use inside double quotes in a configuration file.
quoted() { printf %s "$1" | sed 's/[\\"]/\\&/g'; }
password=$(quoted "${REDIS_PASSWORD-}")
peer_secret=$(quoted "${PEER_SECRET-}")
secret() { quoted "$(trimmed "$(printenv "$1")")"; }
for variable in $user_passwords; do
  case $(secret "$variable") in
    '' | *[$line_breaks]*) log "cannot start: $variable is empty or contains a line break. Use a single-line value." && exit 1 ;;
  esac
done
# redis-cli reads its password from REDISCLI_AUTH.
[ -z "$password" ] || export REDISCLI_AUTH="$REDIS_PASSWORD"

# Default implementations of the six hooks that each topology can override.
write_files() { :; }     # Writes the files that the configuration refers to.
wait_to_start() { :; }   # Blocks until the server can start.
save_state() { :; }      # Saves the state that the node needs after a restart.
reconcile() { :; }       # Performs one reconciliation step, and fails if more steps may be needed.
is_ready() { query_self ping | grep -q PONG; }
transfer_role() { :; }   # Transfers this node's role to another node before shutdown.

# query NODE COMMAND...: sends a command and prints the reply, or nothing if the server doesn't reply within two seconds. To send a secret,
# use 'query NODE -x COMMAND...' and pass the last argument on standard input, because process arguments are visible to all users.
query() {
  target=$1
  shift
  cli -h "$target" -p "$port" "$@" 2>/dev/null | tr -d '\r'
}
cli() { timeout 2 redis-cli "$@"; }
query_self() { query 127.0.0.1 "$@"; }
peers() { for peer in $nodes; do [ "$peer" = "$node" ] || echo "$peer"; done; }

# Prints the value of an INFO field.
field() { sed -n "s/^$1://p"; }

# Azure Container Apps runs a new revision alongside the old one until the new one is ready, and both mount the same data directory. The
# latest revision takes ownership of the directory. The old revision fails over and exits, and waits here if it is restarted.
revision=${CONTAINER_APP_REVISION-}
revisions=/data/revisions
is_last_revision() { [ -z "$revision" ] || [ "$(tail -n 1 $revisions)" = "$revision" ]; }
lock_data_directory() {
  [ -n "$revision" ] || return 0
  grep -qsx "$revision" $revisions || echo "$revision" >>$revisions
  until is_last_revision; do sleep 1; done
  # Hold the lock until the server exits.
  exec 9>/data/in-use
  flock 9
}

# Supports password rotation during a rolling update. An updated node also accepts the previous password until its next restart, and adds
# the new password to nodes that don't have it yet. Nodes and apps can therefore authenticate with either password.
previous_password=
rotate_password() {
  [ -n "$password" ] || return 0
  previous_password=$(cat /data/password 2>/dev/null)
  (umask 077 && printf %s "$REDIS_PASSWORD" >/data/password)
  [ "$previous_password" != "$REDIS_PASSWORD" ] || previous_password=
  [ -z "$previous_password" ] ||
    printf 'user default on ~* &* +@all ">%s" ">%s"\n' "$password" "$(quoted "$previous_password")" >>"$configuration"
}
propagate_password() {
  [ -n "$previous_password" ] || return 0
  for peer in $servers; do (port=$server_port && add_password "$peer"); done
  for peer in $sentinels; do (port=$sentinel_port && add_password "$peer"); done
}
add_password() { [ "$(query "$1" ping)" = PONG ] ||
  (REDISCLI_AUTH=$previous_password && printf '>%s' "$REDIS_PASSWORD" | query "$1" -x acl setuser default >/dev/null); }

start() {
  write_files
  lock_data_directory
  wait_to_start
  write_settings
  rotate_password
  # shellcheck disable=SC2086 # Each word is an argument.
  $server "$configuration" $arguments &
  server_pid=$!
  # Reconcile the topology every second while there is work to do, and every 10 seconds otherwise.
  while propagate_password; if reconcile; then idle; else sleep 1; fi; do is_last_revision || kill -TERM $$; done &
  loop_pid=$!
  trap stop TERM INT
  # A signal interrupts 'wait' without stopping the server, so keep waiting until the server exits.
  while kill -0 $server_pid 2>/dev/null; do
    wait $server_pid
    status=$?
  done
  kill $loop_pid 2>/dev/null
  exit $status
}

# Handles SIGTERM: allows 15 seconds for a graceful failover, and then stops the server.
stop() {
  trap '' TERM INT
  kill $loop_pid 2>/dev/null
  timeout 15 sh "$0" leave
  kill -TERM $server_pid
  # Keep sending SIGTERM, because redis-server won't exit while it writes its first AOF after a synchronization.
  while sleep 5 && kill -TERM $server_pid 2>/dev/null; do :; done &
}

idle() { for _ in 1 2 3 4 5 6 7 8 9 10; do sleep 1; save_state; done; }

write_settings() { (umask 077 && settings >"$configuration"); }

run() {
  case ${1-start} in
    start) start ;;
    ready) is_ready ;;
    alive) query_self ping | grep -qE 'PONG|LOADING|MASTERDOWN|BUSY' ;;
    leave) transfer_role ;;
  esac
}

settings() {
  cat <<END
# Written at every start of the node.
port 6379
bind * -::*
protected-mode no
dir /data
requirepass "$password"
raft.enabled yes
raft.port 16379
raft.addr $node:16379
raft.client-addr $node:6379
cluster-service-name group
raft.secret "$peer_secret"
END
}

# The RaftNode image doesn't include redis-cli, so send commands through bash's /dev/tcp instead.
reply_timeout=2
query() {
  target=$1
  shift
  [ "$1" != -x ] || { shift && set -- "$@" "\"$(quoted "$(cat)")\""; }
  { [ -z "$password" ] || printf 'AUTH "%s"\r\n' "$(quoted "$REDISCLI_AUTH")"; printf '%s\r\nQUIT\r\n' "$*"; } |
    send_raw "$target" 2>/dev/null | format_reply
}
send_raw() { timeout $reply_timeout bash -c 'exec 3<>"/dev/tcp/$0/$1" && cat >&3 && cat <&3' "$1" "$port"; }

# Formats a RESP reply like redis-cli, with one value per line. Removes lengths, type prefixes and the replies to AUTH and QUIT.
format_reply() { tr -d '\r' | sed "${password:+1d;}"'$d; /^[*$]/d; s/^[-+:]//'; }

# Functions for a Raft node. A restarted node rejoins its group automatically. Only a node without data must be told to join.
info() { query "$1" raft.info; }

# Disable password rotation. A Raft node accepts only one password, and needs its peers' password only to rejoin after losing its data.
rotate_password() { :; }

reconcile() {
  case $(info 127.0.0.1 | field raft_state) in
    up) return 0 ;;
    uninitialized) ;;
    *) return 1 ;;
  esac
  members='' leader='' unreachable=''
  for peer in $(peers); do
    reply=$(info "$peer")
    case $(echo "$reply" | field raft_state) in
      up)
        members="$members $peer:$port"
        [ "$(echo "$reply" | field raft_role)" != leader ] || leader=$peer
        ;;
      uninitialized) ;;
      *) unreachable=$peer ;;
    esac
  done
  if [ -n "$leader" ]; then
    join "$leader" "$members"
  elif [ -z "$members$unreachable" ] && [ "$node" = "${nodes%% *}" ]; then
    # Create the group only if all other nodes are uninitialized. An unreachable node might belong to an existing group with data.
    log 'creating the Raft group' && query_self raft.cluster init >/dev/null
  fi
  return 1
}

# join LEADER MEMBERS: joins the group. If this node lost its data, first removes its old ID from the group.
join() {
  old_id=$(info "$1" | sed -n "s/^raft_node[0-9]*:id=\([0-9]*\),.*client=$node:$port,.*/\1/p")
  if [ -n "$old_id" ]; then
    query "$1" raft.node remove "$old_id" >/dev/null
  else
    # Use a long timeout, because the server copies all data before it replies.
    log "joining the Raft group led by $1" && (reply_timeout=120 && query_self raft.cluster join "$2") >/dev/null
  fi
}

is_ready() {
  reply=$(info 127.0.0.1)
  [ "$(echo "$reply" | field raft_is_voting)" = yes ] && [ "$(echo "$reply" | field raft_leader_id)" -gt 0 ]
}

transfer_role() { [ "$(info 127.0.0.1 | field raft_role)" != leader ] || (reply_timeout=10 && query_self raft.transfer_leader) >/dev/null; }

run "$@"
'''
var group_secrets = [
  { name: 'redis-password', value: group_password_value }
  { name: 'peer-secret', value: group_raft_secret_value }
  { name: 'script', value: group_script }
]

resource group_shares 'Microsoft.Storage/storageAccounts/fileServices/shares@2024-01-01' = [for node in group_nodes: {
  parent: files
  name: node
  properties: {
    enabledProtocols: 'NFS'
    rootSquash: 'NoRootSquash'
    // The minimum size of a premium share, in GiB.
    shareQuota: 100
  }
}]

resource group_storages 'Microsoft.App/managedEnvironments/storages@2025-07-01' = [for (node, index) in group_nodes: {
  parent: environment
  name: node
  properties: {
    nfsAzureFile: {
      server: '${storage.name}.file.${az.environment().suffixes.storage}'
      shareName: '/${storage.name}/${node}'
      accessMode: 'ReadWrite'
    }
  }
  dependsOn: [
    group_shares[index]
  ]
}]

// Update one node at a time, so that a master or leader can fail over to a running node.
@batchSize(1)
resource group_apps 'Microsoft.App/containerApps@2025-07-01' = [for (node, index) in group_nodes: {
  name: node
  location: location
  properties: {
    environmentId: environment.id
    configuration: {
      activeRevisionsMode: 'Single'
      secrets: group_secrets
      ingress: {
        external: false
        transport: 'tcp'
        targetPort: 6379
        exposedPort: 6379
        additionalPortMappings: [{ external: false, targetPort: 16379, exposedPort: 16379 }]
      }
    }
    template: {
      terminationGracePeriodSeconds: 60
      // Run exactly one replica, because a second one would write to the same share.
      scale: { minReplicas: 1, maxReplicas: 1 }
      initContainers: [
        {
          // A new share is owned by root, so change its owner to the server's user.
          name: 'owner'
          image: 'mcr.microsoft.com/azurelinux/base/core:3.0'
          command: ['/bin/chown', '999:999', '/data']
          resources: { cpu: json('0.25'), memory: '0.5Gi' }
          volumeMounts: [{ volumeName: 'data', mountPath: '/data' }]
        }
      ]
      containers: [
        {
          name: 'redis'
          image: 'registry.example/raftnode:1.0'
          command: ['/bin/sh', '/topology/group.sh']
          env: [
            { name: 'NODE', value: node }
            { name: 'SECRETS_DIGEST', value: guid(redisenvironment_salt_value, string(group_secrets)) }
            { name: 'OTEL_SERVICE_NAME', value: node }
            { name: 'REDIS_PASSWORD', secretRef: 'redis-password' }
            { name: 'PEER_SECRET', secretRef: 'peer-secret' }
          ]
          resources: { cpu: json('0.5'), memory: '1Gi' }
          volumeMounts: [
            { volumeName: 'data', mountPath: '/data' }
            { volumeName: 'topology', mountPath: '/topology' }
          ]
        }
      ]
      volumes: [
        { name: 'data', storageType: 'NfsAzureFile', storageName: node }
        { name: 'topology', storageType: 'Secret', secrets: [{ secretRef: 'script', path: 'group.sh' }] }
      ]
    }
  }
  dependsOn: [
    group_storages[index]
  ]
}]
