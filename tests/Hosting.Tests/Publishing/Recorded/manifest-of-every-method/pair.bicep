// The nodes of pair: a container app with a file share for each.
param location string = resourceGroup().location
@secure()
param own_password_value string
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

var pair_nodes = ['pair-1', 'pair-2']
var pair_script = '''
#!/bin/sh
# Starts a node of pair, forms the topology with the others and mends it: sh FILE [start|ready|alive|leave].
# Editors and Git on Windows end lines with CR LF. The variable then holds a CR, and the script runs itself without them.
line_end=
[ -z "$line_end" ] || exec sh -c "$(tr -d '\r' <"$0")" "$0" "$@" # This comment takes the CR of its own line.

nodes='pair-1 pair-2'
port='6379'
server='redis-server'
arguments=''
servers='pair-1 pair-2'
server_port='6379'
idle_port='6379'
sentinels=''
sentinel_port='26379'
user_passwords=''

node=$NODE
configuration=/tmp/node.conf
say() { echo "$node: $*"; }

# A secret that was made with echo or in an editor ends with a line end. That is no part of it, here as in RedisLib.
line_ends=$(printf '\n\r')
trimmed() { printf %s "${1%"${1##*[!$line_ends]}"}"; }
[ -z "${REDIS_PASSWORD-}" ] || REDIS_PASSWORD=$(trimmed "$REDIS_PASSWORD")
[ -z "${PEER_SECRET-}" ] || PEER_SECRET=$(trimmed "$PEER_SECRET")
case ${REDIS_PASSWORD-}${PEER_SECRET-} in
  *[$line_ends]*) say 'does not start: REDIS_PASSWORD or PEER_SECRET has several lines. Give it a value of one line.' && exit 1 ;;
esac

# An empty password would admit every client.
[ -n "${REDIS_PASSWORD-none}" ] && [ -n "${PEER_SECRET-none}" ] ||
  { say 'does not start: REDIS_PASSWORD or PEER_SECRET is empty. Fill in all values of the published .env files.' && exit 1; }

# A text as it stands between quotes in a file of settings.
quoted() { printf %s "$1" | sed 's/[\\"]/\\&/g'; }
password=$(quoted "${REDIS_PASSWORD-}")
peer_secret=$(quoted "${PEER_SECRET-}")
secret() { quoted "$(trimmed "$(printenv "$1")")"; }
for variable in $user_passwords; do
  case $(secret "$variable") in
    '' | *[$line_ends]*) say "does not start: $variable is empty or has several lines. Give it a value of one line." && exit 1 ;;
  esac
done
# redis-cli reads it.
[ -z "$password" ] || export REDISCLI_AUTH="$REDIS_PASSWORD"

# The functions that all kinds of nodes share. A kind defines those of the first six functions anew in which it has more to do.
write_files() { :; }     # writes the files that the settings name
wait_to_start() { :; }   # returns when the server may start
note() { :; }            # notes what the next start of this node has to know
settle() { :; }          # takes one step towards a whole topology, and fails while there may be another to take
is_ready() { me ping | grep -q PONG; }
hand_over() { :; }       # gives the duty of this node to another one

# ask NODE COMMAND...: what a server answers, or nothing when it does not within two seconds. A secret is given to 'ask NODE -x COMMAND...'
# on the standard input as the last argument: every user of the machine can read the arguments of a process.
ask() {
  asked=$1
  shift
  cli -h "$asked" -p "$port" "$@" 2>/dev/null | tr -d '\r'
}
cli() { timeout 2 redis-cli "$@"; }
me() { ask 127.0.0.1 "$@"; }
others() { for other in $nodes; do [ "$other" = "$node" ] || echo "$other"; done; }

# A line of INFO, without its name.
field() { sed -n "s/^$1://p"; }

# Azure Container Apps starts the new revision of an app beside the former one, which it ends only when the new one is ready, and both have
# the same folder. It belongs to the revision that came last; the former one hands over, and waits should it be started again.
revision=${CONTAINER_APP_REVISION-}
revisions=/data/revisions
is_last_revision() { [ -z "$revision" ] || [ "$(tail -n 1 $revisions)" = "$revision" ]; }
take_folder() {
  [ -n "$revision" ] || return 0
  grep -qsx "$revision" $revisions || echo "$revision" >>$revisions
  until is_last_revision; do sleep 1; done
  # Held until the server has ended.
  exec 9>/data/in-use
  flock 9
}

# A new password reaches the nodes one after the other. A node that has it takes the former one too until its next start, and tells the new
# one to those that do not know it yet. So all understand each other, and programs with either password.
former=
keep_password() {
  [ -n "$password" ] || return 0
  former=$(cat /data/password 2>/dev/null)
  (umask 077 && printf %s "$REDIS_PASSWORD" >/data/password)
  [ "$former" != "$REDIS_PASSWORD" ] || former=
  [ -z "$former" ] || printf 'user default on ~* &* +@all ">%s" ">%s"\n' "$password" "$(quoted "$former")" >>"$configuration"
}
tell_password() {
  [ -n "$former" ] || return 0
  for other in $servers; do (port=$server_port && tell "$other"); done
  for other in $sentinels; do (port=$sentinel_port && tell "$other"); done
}
tell() { [ "$(ask "$1" ping)" = PONG ] ||
  (REDISCLI_AUTH=$former && printf '>%s' "$REDIS_PASSWORD" | ask "$1" -x acl setuser default >/dev/null); }

start() {
  write_files
  take_folder
  wait_to_start
  write_settings
  keep_password
  # shellcheck disable=SC2086 # Each word is an argument.
  $server "$configuration" $arguments &
  server_id=$!
  # A step each second while there is something to do, then a look every ten seconds.
  while tell_password; if settle; then rest; else sleep 1; fi; do is_last_revision || kill -TERM $$; done &
  loop_id=$!
  trap stop TERM INT
  # A signal ends the waiting, not the server.
  while kill -0 $server_id 2>/dev/null; do
    wait $server_id
    status=$?
  done
  kill $loop_id 2>/dev/null
  exit $status
}

# A container is ended by TERM. The hand-over gets 15 seconds.
stop() {
  trap '' TERM INT
  kill $loop_id 2>/dev/null
  timeout 15 sh "$0" leave
  kill -TERM $server_id
  # redis-server refuses to end while it writes its first append-only file after a synchronization.
  while sleep 5 && kill -TERM $server_id 2>/dev/null; do :; done &
}

rest() { for _ in 1 2 3 4 5 6 7 8 9 10; do sleep 1; note; done; }

write_settings() { (umask 077 && settings >"$configuration"); }

run() {
  case ${1-start} in
    start) start ;;
    ready) is_ready ;;
    alive) me ping | grep -qE 'PONG|LOADING|MASTERDOWN|BUSY' ;;
    leave) hand_over ;;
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
save 300 1
appendonly yes
masterauth "$password"
replica-serve-stale-data yes
repl-diskless-sync-delay 0
replica-announce-ip $node
replica-announce-port 6379
replicaof $(believed_master) 6379
maxmemory 100mb
END
}

# A server that is a master or copies one. Each start begins as a replica that has no master yet: such a server takes no writes and gives
# its data, or that it has none, to no other node. Its last known master stands in $belief, and in its ROLE for all to see.
belief=/data/master
believed_master() { cat "$belief" 2>/dev/null || echo 127.0.0.1; }
believe() { [ "$(believed_master)" = "$1" ] || echo "$1" >"$belief"; }

is_master() { [ "$(ask "$1" role | head -n 1)" = master ]; }
find_master() { for other in $(others); do if is_master "$other"; then echo "$other" && return; fi; done; }

# The seconds for which a node that takes itself for the last master waits for those that may know better.
patience=10
settle() {
  # Such as: slave cache-1 6379 connected 1234
  # shellcheck disable=SC2046 # Each line is an argument.
  set -- $(me role)
  case ${1-} in
    master) patience=10 && believe "$node" && return ;;
    slave) ;;
    *) return 1 ;;
  esac
  if [ "$4" = connected ] && is_master "$2"; then patience=10 && believe "$2" && return; fi
  patience=$((patience - 1))
  master=$(choose_master "$2")
  if [ "$master" = "$node" ]; then
    say "leads" && me replicaof no one >/dev/null
  elif [ -n "$master" ] && is_master "$master"; then
    [ "$master" = "$2" ] || say "follows $master"
    # A server tries its master's old address for a minute. With another address, it begins anew.
    [ "$master:$4" != "$2:connecting" ] || me replicaof 127.0.0.1 "$idle_port" >/dev/null
    me replicaof "$master" "$port" >/dev/null
  fi
  return 1
}

# choose_master BELIEVED: the master, or the next one when there is none; nothing while that can not be known.
choose_master() {
  master=$(find_master)
  echo "${master:-$(heir)}"
}

# The next master is a node that takes itself for the last one, by the number of nodes that agree. When all nodes have been seen and
# none does, since the last master has lost its data, it is the replica with the most of them; and of nodes that are all new the first.
heir() {
  for one in $nodes; do
    ask "$one" info | awk -v name="$one" -F '[:=,]' '
      { value[$1] = $2 } /^db[0-9]+:keys/ { keys += $3 }
      END { if (value["role"] == "slave" && value["loading"] == 0) print name, value["master_host"], value["slave_repl_offset"], keys + 0 }'
  done | awk -v expected="$(echo "$nodes" | wc -w)" -v patience="$patience" '
    { name[NR] = $1; claim[NR] = $1 == $2 ? 2 : $2 != "127.0.0.1"; votes[$2]++; offset[NR] = $3; keys[NR] = $4 }
    function is_better(a, b) {
      if (claim[a] != claim[b]) return claim[a] > claim[b]
      if (claim[a] == 2 && votes[name[a]] != votes[name[b]]) return votes[name[a]] > votes[name[b]]
      return offset[a] != offset[b] ? offset[a] > offset[b] : keys[a] > keys[b]
    }
    END {
      for (i = 1; i <= NR; i++) if (!best || is_better(i, best)) best = i
      if (NR == expected || claim[best] == 2 && patience <= 0) print name[best]
    }'
}

# A node that became the master must know it when it starts again, however soon that is.
note() { ! is_master 127.0.0.1 || believe "$node"; }

is_ready() {
  # shellcheck disable=SC2046 # Each line is an argument.
  set -- $(me role)
  [ "${1-}" = master ] || [ "${4-}" = connected ]
}

# Whether this is a replica by now, or the master for good.
has_handed_over() {
  me info replication | grep -qE '^(role:slave|master_failover_state:no-failover)$' && [ -n "$(me role)" ]
}

# FAILOVER holds writes up until a replica has all of them, and then changes places with it.
hand_over() {
  is_master 127.0.0.1 && me info replication | grep -q state=online || return 0
  me failover timeout 10000 >/dev/null
  # A busy server may not answer in time, which says nothing.
  until has_handed_over; do sleep 0.2; done
  # shellcheck disable=SC2046 # Each line is an argument.
  set -- $(me role)
  [ "${1-}" = slave ] || return 0
  believe "$2"
  # The other one looks at its role each second. Until it has, this one would have to lead again should both be started anew.
  sleep 2
}

run "$@"
'''
var pair_secrets = [
  { name: 'redis-password', value: own_password_value }
  { name: 'script', value: pair_script }
]

resource pair_shares 'Microsoft.Storage/storageAccounts/fileServices/shares@2024-01-01' = [for node in pair_nodes: {
  parent: files
  name: node
  properties: {
    enabledProtocols: 'NFS'
    rootSquash: 'NoRootSquash'
    // The minimum size of a premium share, in GiB.
    shareQuota: 100
  }
}]

resource pair_storages 'Microsoft.App/managedEnvironments/storages@2025-07-01' = [for (node, index) in pair_nodes: {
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
    pair_shares[index]
  ]
}]

// Update one node at a time, so that each can hand over to the others.
@batchSize(1)
resource pair_apps 'Microsoft.App/containerApps@2025-07-01' = [for (node, index) in pair_nodes: {
  name: node
  location: location
  properties: {
    environmentId: environment.id
    configuration: {
      activeRevisionsMode: 'Single'
      secrets: pair_secrets
      ingress: {
        external: false
        transport: 'tcp'
        targetPort: 6379
        exposedPort: 6379
      }
    }
    template: {
      terminationGracePeriodSeconds: 60
      // A second replica would write to the same share.
      scale: { minReplicas: 1, maxReplicas: 1 }
      initContainers: [
        {
          // A new share belongs to root.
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
          image: 'redis-topologies-test:7.0'
          command: ['/bin/sh', '/topology/pair.sh']
          env: [
            { name: 'NODE', value: node }
            { name: 'SECRETS_DIGEST', value: guid(redisenvironment_salt_value, string(pair_secrets)) }
            { name: 'REDIS_PASSWORD', secretRef: 'redis-password' }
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
        { name: 'topology', storageType: 'Secret', secrets: [{ secretRef: 'script', path: 'pair.sh' }] }
      ]
    }
  }
  dependsOn: [
    pair_storages[index]
  ]
}]
