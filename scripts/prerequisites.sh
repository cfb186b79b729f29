# What ./run and ./test need on a machine. Sourced, not run. Each function returns at once when its need is met;
# what is missing is installed with apt where that is allowed, else one line says what to install.

repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

fail() {
  printf '%s\n' "$*" >&2
  exit 1
}

has() { command -v "$1" >/dev/null 2>&1; }

# install COMMAND PACKAGE...: makes sure that COMMAND is there, installing the Debian PACKAGEs when it is not.
install() {
  local command=$1
  shift
  has "$command" && return
  local as_root=()
  if [ "$(id -u)" -ne 0 ]; then
    has sudo && sudo -n true 2>/dev/null || fail "$command is missing: install it with 'sudo apt-get install $*' and run this again."
    as_root=(sudo -n)
  fi
  has apt-get || fail "$command is missing and so is apt-get: install $command and run this again."
  printf 'Installing %s (for %s)\n' "$*" "$command"
  {
    "${as_root[@]}" apt-get update -qq &&
      DEBIAN_FRONTEND=noninteractive "${as_root[@]}" apt-get install -y -qq --no-install-recommends "$@"
  } >/tmp/apt-$$.log 2>&1 || {
    tail -n 3 /tmp/apt-$$.log >&2
    rm -f /tmp/apt-$$.log
    fail "apt-get could not install $*: install it by hand and run this again."
  }
  rm -f /tmp/apt-$$.log
}

need_dotnet() {
  has dotnet || fail "The .NET 10 SDK is missing: install it from https://dot.net/download and run this again."
  (cd "$repository" && dotnet --version >/dev/null 2>&1) ||
    fail "The .NET SDK here is too old ($(cd / && dotnet --version)): install the .NET 10 SDK from https://dot.net/download."
}

has_container_engine() {
  { has docker && docker version >/dev/null 2>&1; } || { has podman && podman version >/dev/null 2>&1; }
}

# With a container engine the topologies can run as containers; without one they need redis-server.
need_redis() { has_container_engine || install redis-server redis-server; }

# need_free_port NAME PORT WHAT_TO_DO: tells before the build what the AppHost would tell after it.
need_free_port() {
  if (exec 3<>"/dev/tcp/localhost/$2") 2>/dev/null; then fail "$1's port $2 is in use: $3."; fi
}

sdk_folder() { dotnet --list-sdks | sed -n "s|^\($(dotnet --version)\) \[\(.*\)\]|\2/\1|p"; }

# 'dotnet msbuild' and not 'dotnet build', which adds a summary to a build that has nothing to say.
build() {
  printf 'Building (the first time takes some minutes)\n'
  # One compiler process serves all projects and warms up once. It has a name of its own, so that only this one is ended.
  local compiler=redis-topologies-$$ status=0
  DOTNET_TieredPGO=0 dotnet msbuild "$@" -restore -property:Configuration=Release -maxCpuCount -verbosity:quiet -nologo \
    -consoleLoggerParameters:NoSummary -nodeReuse:false -property:SharedCompilationId=$compiler || status=$?
  dotnet "$(sdk_folder)/Roslyn/bincore/VBCSCompiler.dll" -pipename:$compiler -shutdown >/dev/null 2>&1 || true
  return $status
}
