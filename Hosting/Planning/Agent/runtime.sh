#!/bin/sh
# Copies the .NET runtime of this image to the nodes' volume, with the C library and all other native libraries that it needs, so that it
# runs in any Linux image. /node-runtime/run then behaves like the dotnet command. With the argument 'stay', the script keeps running.
# If this file was saved with CRLF line endings, line_end contains a CR, and the script reruns itself with the CRs removed.
line_end=
[ -z "$line_end" ] || exec sh -c "$(tr -d '\r' <"$0")" "$0" "$@" # This comment absorbs the CR on this line.

volume=/node-runtime
marker=/tmp/runtime-copied

fail() { echo "Failed to copy the .NET runtime: $*" && exit 1; }
list_libraries() { ldd "$@" 2>/dev/null | sed -n 's|^.*[[:space:]]\(/[^ ]*\) (0x.*|\1|p' | sort -u; }

find_files() {
  muxer=$(readlink -f "$(command -v dotnet || echo /usr/share/dotnet/dotnet)")
  root=${muxer%/*}
  loader=$(list_libraries "$muxer" | grep /ld-linux)
  libc=$(list_libraries "$muxer" | grep '/libc\.so')
  # The runtime loads OpenSSL on demand, so ldd doesn't list it.
  set -- "${libc%/*}"/libssl.so.*
  if [ -z "$loader" ] || [ ! -e "$1" ] || [ ! -d "$root/shared/Microsoft.NETCore.App" ]; then
    fail 'the image must have the .NET runtime, glibc and OpenSSL. Use an image that is based on Ubuntu or Debian.'
  fi
  libraries=$(list_libraries "$muxer" "$@" "$root"/host/fxr/*/*.so "$root"/shared/Microsoft.NETCore.App/*/*.so)
  libraries=$(printf '%s\n' "$@" "$libraries" | sort -u)
}

# The dotnet executable finds the runtime next to /proc/self/exe, and requires that file to be named dotnet. That file is the loader.
# shellcheck disable=SC2086 # Each library is an argument.
copy_to() {
  mkdir -p "$1/lib" "$1/shared" && cp -RL "$root/host" "$1/" && cp -RL "$root/shared/Microsoft.NETCore.App" "$1/shared/" &&
    cp -L $libraries "$1/lib/" && cp -L "$loader" "$1/dotnet" && cp "$muxer" "$1/muxer" && : >"$1/lock" && chmod -R a+rX "$1"
}

# Each process holds a shared lock on its version, which keeps that version from being deleted.
print_run_script() {
  cat <<END
#!/bin/sh
exec 9<$1/lock
flock -s 9 2>/dev/null
exec $1/dotnet --library-path $1/lib $1/muxer "\$@"
END
}

# Also keeps the version that was current until now, for processes that are starting and for images that have no flock command.
delete_unused_versions() {
  for old in "$volume"/version-*; do
    [ "$old" = "$version" ] || grep -qs "$old/" $volume/run || flock -n "$old/lock" rm -rf "$old"
  done
}

# shellcheck disable=SC2086 # Each library is an argument.
install_runtime() {
  find_files
  hash=$({ find "$root/host" "$root/shared/Microsoft.NETCore.App" -type f | sort | xargs cat && cat "$muxer" $libraries; } | sha256sum)
  version=$volume/version-$(echo "$hash" | cut -c 1-16)
  grep -qs "$version/" $volume/run && return
  rm -rf $volume/new
  [ -d "$version" ] || { copy_to $volume/new && sync -f $volume/new && mv $volume/new "$version"; } || return
  delete_unused_versions
  print_run_script "$version" >$volume/new && chmod 755 $volume/new && sync $volume/new && mv -f $volume/new $volume/run
}

main() {
  trap 'exit 0' TERM INT
  [ "${1-}" != stay ] || rm -f $marker
  install_runtime || fail "check that $volume is writable and has 300 MB of free space."
  echo "The .NET runtime is in $version."
  [ "${1-}" = stay ] || exit 0
  : >$marker
  sleep infinity &
  wait
}

main "$@"; exit
