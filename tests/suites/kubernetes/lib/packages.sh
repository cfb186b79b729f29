# Caches directories that are slow to create, such as image layers and unpacked Debian packages, between runs.

cache=${XDG_CACHE_HOME:-$HOME/.cache}/test-cluster-files

# cached NAME FUNCTION [ARGUMENT...]: prints the path of a cached directory. If it doesn't exist, FUNCTION DIRECTORY ARGUMENT... fills it.
cached() (
  set -e
  directory=$cache/$1
  if [ ! -d "$directory" ]; then
    rm -rf "$directory.partial"
    mkdir -p "$directory.partial"
    "$2" "$directory.partial" "${@:3}" >&2
    mv "$directory.partial" "$directory"
  fi
  echo "$directory"
)

# debian_package NAME: prints the directory of an unpacked package. The package isn't installed, so its system service doesn't start.
debian_package() { cached "package-$1" unpack_package "$1"; }
unpack_package() (cd "$1" && apt-get download -qq "$2" 2>/dev/null && dpkg-deb --extract ./*.deb . && rm ./*.deb)
