# Publishes one topology of the sample AppHost, together with the API, and prepares the files for the test cluster.

# use TOPOLOGY NAMESPACE: selects the topology and the namespace that all other functions work on.
use() {
  topology=$1 namespace=$2
  work=$CLUSTER_STATE/deployments/$namespace
  files=$work/kubernetes
  mkdir -p "$work"
}

# publish [SETTING...]: writes the deployment files to $files. A setting such as Masters=4 or Configuration:maxmemory=64mb applies to the
# topology, and one that starts with -- is passed to the AppHost as is. Secrets keep their values when you publish again.
# SOURCE selects another checkout with a Release build of the AppHost, and APP_TAG selects the tag of the raftnode and api images.
publish() {
  local setting arguments=()
  for setting in "$@"; do
    if [[ $setting = --* ]]; then arguments+=("$setting"); else arguments+=("--Topologies:$topology:$setting"); fi
  done
  run_publisher "--Topologies:Enabled=$topology" "${arguments[@]}"
}

run_publisher() {
  (cd "${SOURCE:-$repository}/AppHost" && dotnet bin/Release/net11.0/AppHost.dll --publisher kubernetes --output-path "$work" "$@") \
    >"$work/publish.log" 2>&1 || { tail -n 20 "$work/publish.log" >&2 && error 'The AppHost could not publish.'; return; }
  use_test_images
  fill_secrets
}

# Replaces the published image names with the images from build-images.sh.
use_test_images() {
  # shellcheck disable=SC2046 # Each line is a file name.
  sed -i -E -e 's#(image: )"?[^ ]*redis_exporter[^ ]*$#\1exporter:local#; t' -e 's#(image: )"?[^ ]*curl[^ ]*$#\1curl:local#; t' \
    -e 's#(image: )"?([^ ]*/)?redis:[^ ]*$#\1redis:local#; t' -e 's#(image: )"?[^ ]*dotnet/runtime:[^ ]*$#\1runtime:local#; t' \
    -e "s#(image: )\"?(raftnode|api)(:[^ ]*)?\"?\$#\\1\\2:${APP_TAG:-local}#" $(find "$files" -name '*.yaml')
}

# Generates a value for every empty password, secret and TLS parameter.
fill_secrets() {
  local name
  for name in $(sed -n 's/^\([A-Z0-9_]*\)=$/\1/p' "$files"/*.env); do
    case $name in
      *_PASSWORD | *_SECRET) set_secret "$name" "$(openssl rand -hex 16)" ;;
      *_TLS_CERTIFICATE | *_TLS_AUTHORITY) create_certificate && set_secret "$name" "$(base64 -w0 "$work/certificate.pem")" ;;
      *_TLS_KEY) create_certificate && set_secret "$name" "$(base64 -w0 "$work/key.pem")" ;;
    esac
  done
}

create_certificate() {
  [ -e "$work/key.pem" ] || openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj "/CN=$topology" \
    -addext "subjectAltName=DNS:$topology" -keyout "$work/key.pem" -out "$work/certificate.pem" 2>/dev/null
}

# set_secret NAME VALUE
set_secret() { sed -i "s|^$1=.*|$1=$2|" "$files"/*.env; }

# Prints the prefix of the topology's environment variables, such as MASTER_REPLICA.
variable_prefix() { tr 'a-z-' 'A-Z_' <<<"$topology"; }
password() { sed -n "s/^$(variable_prefix)_PASSWORD=//p" "$files"/*.env; }
