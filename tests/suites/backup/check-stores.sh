#!/usr/bin/env bash
# Tests backup and restore against an S3-compatible store and the Azurite emulator, both started on the loopback address. Also runs the
# credential chain tests, which use local mocks, against the same executable.
#   tests/suites/backup/check-stores.sh [RAFTNODE]    the default is a trimmed executable, published as in the Dockerfile
# Requires Linux, with redis-cli, curl, openssl, weed (SeaweedFS) and azurite-blob (npm install azurite) on the PATH.
set -euo pipefail

for tool in redis-cli curl openssl weed azurite-blob; do
  command -v $tool >/dev/null || { echo "$tool is not on the PATH: see the requirements at the top of $0" >&2 && exit 1; }
done

work=$(mktemp -d)
trap 'set +e; kill -KILL $(jobs -p) 2>/dev/null; wait 2>/dev/null; rm -rf "$work"' EXIT
raftnode=${1:-$work/app/RaftNode}
[ $# -gt 0 ] || dotnet publish "$(dirname "$0")/../../../RaftNode" -c Release --use-current-runtime --self-contained \
  -p:RunAnalyzers=false -o "$work/app"

RAFTNODE_PROGRAM=$(realpath "$raftnode") \
  dotnet test "${RAFTNODE_TESTS:-$(dirname "$0")/../../RaftNode.Tests}" --filter Backups.Cloud.CredentialTests

# The first port to use. The servers also use the next few ports, and the ports 10000 above them.
port=${FIRST_PORT:-8640}
s3=$((port + 1)) azure=$((port + 2)) master=$((port + 3))
secret=$(openssl rand -hex 16) wrong=$(openssl rand -hex 16)

# Isolate the cloud SDKs from the user's environment, so that they use only these local endpoints and test credentials.
unset "${!AWS_@}" "${!AZURE_@}"
mkdir "$work/home"
export HOME=$work/home AZURE_POD_IDENTITY_AUTHORITY_HOST=http://127.0.0.1:$azure AZURE_AUTHORITY_HOST=https://127.0.0.1:$azure
export no_proxy=127.0.0.1 NO_PROXY=127.0.0.1 AWS_EC2_METADATA_DISABLED=true AWS_CONFIG_FILE=$work/none AWS_SHARED_CREDENTIALS_FILE=$work/none
export AWS_ENDPOINT_URL=http://127.0.0.1:$s3 AWS_REGION=us-east-1 AWS_ACCESS_KEY_ID=check
sign_in() {
  export AWS_SECRET_ACCESS_KEY=$1
  export AZURE_STORAGE_CONNECTION_STRING="AccountName=check;AccountKey=$1;BlobEndpoint=http://127.0.0.1:$azure/check"
}

fail() { echo "FAILED: $*" >&2 && tail -n 8 "$work"/*.log >&2 && exit 1; }
ask() { redis-cli -h 127.0.0.1 -p "$port" "$@"; }
answers() { [[ $(ask "${@:2}" 2>&1) =~ $1 ]]; }
differs() { ! answers "$@"; }
eventually() {
  local deadline=$((SECONDS + 120))
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || fail "$*"
    sleep 0.5
  done
}

# start DIRECTORY [SETTING...]: starts RaftNode and waits until it responds.
start() {
  "$raftnode" --bind 127.0.0.1 --port "$port" --raft.enabled yes --enable-debug-command local --dir "$@" >>"$work/member.log" 2>&1 &
  member=$!
  eventually answers PONG PING
}
stop() { kill $member && wait $member; }

make_bucket() {
  echo 's3.bucket.create -name backups' | timeout 20 weed shell -master=127.0.0.1:$master | grep -i created && curl -s "$AWS_ENDPOINT_URL"
}

make_container() {
  local date key signature
  date=$(LC_ALL=C date -u '+%a, %d %b %Y %T GMT') key=$(base64 -d <<<"$secret" | od -An -v -tx1 | tr -d ' \n')
  signature=$(printf 'PUT\n\n\n\n\n\n\n\n\n\n\n\nx-ms-date:%s\nx-ms-version:2023-11-03\n/check/check/backups\nrestype:container' "$date" |
    openssl dgst -sha256 -mac HMAC -macopt "hexkey:$key" -binary | base64)
  curl -fsS -X PUT -H "x-ms-date: $date" -H 'x-ms-version: 2023-11-03' -H "Authorization: SharedKey check:$signature" \
    "http://127.0.0.1:$azure/check/backups?restype=container"
}

# refused LOCATION: checks that listing the backups at the location fails.
refused() {
  if "$raftnode" --restore "$1" --list 2>&1 | tee -a "$work/member.log"; then fail "listing $1 should have failed"; fi
}

# check SCHEME STORE_PID: tests backup, restore, retention and error handling against one store.
check() {
  local location=$1://backups/some/prefix old=$work/$1-old new=$work/$1-new moment digest first
  mkdir "$old" "$new"
  start "$old"
  ask RAFT.CLUSTER INIT
  openssl rand 6000000 | ask -x SET large
  if grep -E 'AWSSDK|Azure\.' /proc/$member/maps; then fail 'a server without backups loaded a cloud SDK assembly'; fi
  stop

  start "$old" --raft.backup "$location" --raft.backup-interval 1s
  eventually answers 'Z$' RAFT.BACKUP
  kill -STOP "$2"
  eventually answers backup_status:failing INFO backup
  answers '1000$' -r 1000 INCR counter || fail 'an unresponsive store blocked writes'
  ask INFO backup | tee -a "$work/member.log"
  kill -CONT "$2"
  eventually answers 'Z$' RAFT.BACKUP
  moment=$(ask RAFT.BACKUP) digest=$(ask DEBUG DIGEST)
  ask FLUSHALL && ask RAFT.BACKUP
  first=$(ask INFO backup | grep -o 'backup_windows:[^/]*')
  stop

  "$raftnode" --restore "$location" --until "$moment" --dir "$new"
  start "$new"
  eventually answers "$digest" DEBUG DIGEST
  stop

  start "$old" --raft.backup "$location" --raft.backup-interval 1s --raft.backup-snapshot-interval 2s --raft.backup-retention 1s
  eventually answers backup_status:ok INFO backup
  eventually differs "$first" INFO backup
  if grep 'backup is corrupt' "$work/member.log"; then fail 'an intact backup was reported as damaged'; fi
  stop

  refused "$1://no-such-place"
  (sign_in "$wrong" && refused "$location")
  if grep -e "$secret" -e "$wrong" "$work/member.log"; then fail 'the log or command output contains a secret'; fi
  kill -KILL "$2"
  refused "$location"
  echo "PASSED: $1"
}

sign_in "$secret"
mkdir "$work/weed" "$work/azurite"
cat >"$work/s3.json" <<END
{"identities": [{"name": "check", "credentials": [{"accessKey": "check", "secretKey": "$secret"}], "actions": ["Admin"]}]}
END
weed server -dir="$work/weed" -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false -master.port=$master -master.volumeSizeLimitMB=64 \
  -volume.port=$((port + 4)) -volume.max=30 -filer.port=$((port + 5)) -filer.localSocket="$work/filer.sock" \
  -s3 -s3.port=$s3 -s3.port.iceberg=0 -s3.localSocket="$work/s3.sock" -s3.config="$work/s3.json" >"$work/weed.log" 2>&1 &
weed=$!
AZURITE_ACCOUNTS=check:$secret azurite-blob --blobHost 127.0.0.1 --blobPort $azure --location "$work/azurite" --disableTelemetry \
  >"$work/azurite.log" 2>&1 &
azurite=$!

eventually make_container
check azure $azurite
eventually make_bucket
check s3 $weed
