# Imports container images into every node without a registry.

import_archive() {
  local imports=()
  for number in $(node_numbers); do
    await "containerd of node-$number" inside "node-$number" ctr version
    inside "node-$number" ctr --namespace k8s.io images import - <"$1" >/dev/null &
    imports+=($!)
  done
  for import in "${imports[@]}"; do wait "$import"; done
}

load_image() {
  [ $# -gt 1 ] || { import_archive "$1"; return; }
  local work layers=() digests=() architecture
  work=$(mktemp -d "$state/image.XXXXXX")
  architecture=$(dpkg --print-architecture)
  for directory in "${@:3}"; do
    tar --create --numeric-owner --sort=name --directory "$directory" --file "$work/${#layers[@]}.tar" .
    digests+=("\"sha256:$(openssl dgst -sha256 -r "$work/${#layers[@]}.tar" | cut -d ' ' -f 1)\"")
    layers+=("\"${#layers[@]}.tar\"")
  done
  (
    IFS=,
    printf '{"architecture":"%s","os":"linux","config":%s,"rootfs":{"type":"layers","diff_ids":[%s]}}' \
      "$architecture" "$2" "${digests[*]}" >"$work/config.json"
    printf '[{"Config":"config.json","RepoTags":["%s"],"Layers":[%s]}]' "$1" "${layers[*]}" >"$work/manifest.json"
  )
  (cd "$work" && tar --create --remove-files --file image -- *.tar *.json)
  import_archive "$work/image"
  rm -r "$work"
}

# Builds the sandbox image, whose process keeps a pod's namespaces alive.
load_pause() {
  mkdir "$state/pause"
  gcc -static -Os -x c -o "$state/pause/pause" - <<END
#include <signal.h>
#include <unistd.h>
int main(void) { signal(SIGTERM, _exit); signal(SIGCHLD, SIG_IGN); for (;;) pause(); }
END
  load_image pause:local '{"Entrypoint":["/pause"],"User":"65535:65535"}' "$state/pause"
}
