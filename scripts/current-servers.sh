# Installs current versions of Redis and Valkey from conda-forge, for the tests of features that Debian's Redis 7.0 doesn't have.
# Source this file after prerequisites.sh. Without micromamba, those tests are skipped unless you set the variables yourself.

# export_server VARIABLE PACKAGE VERSION: sets the variable to the path of the server, unless it's already set.
export_server() {
  local environment=${XDG_CACHE_HOME:-$HOME/.cache}/redis-topologies/$2-$3
  [ -z "${!1-}" ] || return 0
  if [ -x "$environment/bin/$2" ] ||
    { has micromamba && micromamba create --quiet --yes --prefix "$environment" --channel conda-forge "$2=$3" >/dev/null; }; then
    export "$1=$environment/bin/$2"
  else
    printf 'The tests that need %s %s will be skipped. To run them, install micromamba or set %s.\n' "$2" "$3" "$1"
  fi
}

export_server CURRENT_REDIS_SERVER redis-server 8.8
export_server CURRENT_VALKEY_SERVER valkey-server 9.1
