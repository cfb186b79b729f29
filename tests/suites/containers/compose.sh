# Functions that start and check the application published in $work/compose, and remove it on exit. Source this file.

work=$(mktemp -d)
# The stand-in for the .NET runtime image, which build-node-images.sh builds.
runtime_image=localhost/dotnet-test-runtime:11.0
# Override the published project name, so that the check doesn't affect a running deployment of the same application.
export COMPOSE_PROJECT_NAME=check-$$

install curl curl
if docker compose version >/dev/null 2>&1; then
  compose=(docker compose)
else
  install docker-compose docker-compose
  compose=(docker-compose)
fi

compose() { (cd "$work/compose" && "${compose[@]}" "$@"); }
clean_up() {
  [ ! -d "$work/compose" ] || compose down --volumes --timeout 1 >/dev/null 2>&1 || true
  docker volume rm "$COMPOSE_PROJECT_NAME.owner" >/dev/null 2>&1 || true
  rm -rf "$work"
}
trap clean_up EXIT

explain() {
  {
    tail -n 20 "$work/log"
    compose ps
    compose logs --tail=5
  } >&2
  fail "Docker Compose: $*"
}

# Starts the application. The Compose file makes each app wait for its topologies.
start() { compose up --detach >"$work/log" 2>&1 || explain 'the application failed to start'; }

# check DESCRIPTION COMMAND...: retries the command for up to three minutes. On timeout, prints the container logs and exits.
check() {
  local what=$1 began=$SECONDS
  shift
  until "$@" >/dev/null 2>&1; do
    [ $((SECONDS - began)) -lt 180 ] || explain "check timed out after 180 s: $what"
    sleep 0.2
  done
  printf 'Docker Compose: %s (%s s)\n' "$what" "$((SECONDS - began))"
}

# Prints the header that authenticates a request to the published sample API.
key_header() { sed -n 's/^API_SECRET=/X-Api-Key: /p' "$work/compose/.env"; }

# Sets each empty variable in .env to a random value, and binds published ports to the loopback address.
prepare() {
  (cd "$work/compose" && while grep -q '=$' .env; do sed -i "0,/=\$/s//=$(openssl rand -hex 16)/" .env; done)
  echo 'networks: { default: { driver_opts: { com.docker.network.bridge.host_binding_ipv4: 127.0.0.1 } } }' \
    >"$work/compose/docker-compose.override.yaml"
}
