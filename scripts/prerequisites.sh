# Functions that check the prerequisites of ./run, ./test and the other scripts. Source this file instead of running it.
# Missing tools are installed with apt if possible. Otherwise the script exits with a message that says what to install.

repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

fail() {
  printf '%s\n' "$*" >&2
  exit 1
}

has() { command -v "$1" >/dev/null 2>&1; }

# install COMMAND PACKAGE...: installs the Debian packages if COMMAND isn't on the PATH. Requires root or passwordless sudo.
install() {
  local command=$1
  shift
  has "$command" && return
  local as_root=()
  if [ "$(id -u)" -ne 0 ]; then
    has sudo && sudo -n true 2>/dev/null || fail "$command is missing: install it with 'sudo apt-get install $*' and try again."
    as_root=(sudo -n)
  fi
  has apt-get || fail "$command is missing and apt-get is not available: install $command and try again."
  printf 'Installing %s (for %s)\n' "$*" "$command"
  {
    "${as_root[@]}" apt-get update -qq &&
      DEBIAN_FRONTEND=noninteractive "${as_root[@]}" apt-get install -y -qq --no-install-recommends "$@"
  } >/tmp/apt-$$.log 2>&1 || {
    tail -n 3 /tmp/apt-$$.log >&2
    rm -f /tmp/apt-$$.log
    fail "apt-get could not install $*: install it manually and try again."
  }
  rm -f /tmp/apt-$$.log
}

need_dotnet() {
  has dotnet || fail "The .NET 11 SDK is missing: install it from https://dot.net/download and try again."
  (cd "$repository" && dotnet --version >/dev/null 2>&1) ||
    fail "The installed .NET SDK is too old ($(cd / && dotnet --version)): install the .NET 11 SDK from https://dot.net/download."
  # An AppHost's build runs dnx, which some installations leave off the PATH.
  has dnx || PATH=$PATH:$(dirname "$(sdk_folder)")/..
}

need_node() {
  has npm && [ "$(node --print 'parseInt(process.versions.node)')" -ge 26 ] ||
    fail 'Node.js 26 or later is missing: install it from https://nodejs.org/download and try again.'
}

has_container_engine() {
  { has docker && docker version >/dev/null 2>&1; } || { has podman && podman version >/dev/null 2>&1; }
}

# Installs redis-server, unless a container engine is available to run the topologies in containers.
need_redis() { has_container_engine || install redis-server redis-server; }

# need_free_port NAME PORT ADVICE: exits if the port is in use. The AppHost also checks this, but only after the build.
need_free_port() {
  if (exec 3<>"/dev/tcp/localhost/$2") 2>/dev/null; then fail "$1's port $2 is in use: $3."; fi
}

sdk_folder() { dotnet --list-sdks | sed -n "s|^\($(dotnet --version)\) \[\(.*\)\]|\2/\1|p"; }

# build PROJECT [MSBUILD_OPTION...]: builds in Release. Uses 'dotnet msbuild', because 'dotnet build' prints a summary even on success.
build() {
  printf 'Building (the first build takes a few minutes)\n'
  # All projects share one compiler server. It has a unique name, so that shutting it down doesn't affect other builds.
  local compiler=redis-topologies-$$ status=0
  DOTNET_TieredPGO=0 dotnet msbuild "$@" -restore -property:Configuration=Release -maxCpuCount -verbosity:quiet -nologo \
    -consoleLoggerParameters:NoSummary -nodeReuse:false -property:SharedCompilationId=$compiler || status=$?
  dotnet "$(sdk_folder)/Roslyn/bincore/VBCSCompiler.dll" -pipename:$compiler -shutdown >/dev/null 2>&1 || true
  return $status
}
