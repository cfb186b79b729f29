# Starts and checks an application that is published in $work/compose, and removes it at the end. Sourced.

work=$(mktemp -d)
# It comes before the name in the published folder, under which somebody may have the application running.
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

# start: in the order of the file, in which programs wait for their topologies.
start() { compose up --detach >"$work/log" 2>&1 || explain 'the application does not start'; }

# check WHAT COMMAND...: within three minutes the command succeeds, or this ends with what the nodes have said.
check() {
  local what=$1 began=$SECONDS
  shift
  until "$@" >/dev/null 2>&1; do
    [ $((SECONDS - began)) -lt 180 ] || explain "not so within 180 s: $what"
    sleep 0.2
  done
  printf 'Docker Compose: %s (%s s)\n' "$what" "$((SECONDS - began))"
}

# prepare: gives each empty variable a value, and keeps public ports on this machine.
prepare() {
  (cd "$work/compose" && while grep -q '=$' .env; do sed -i "0,/=\$/s//=$(openssl rand -hex 16)/" .env; done)
  echo 'networks: { default: { driver_opts: { com.docker.network.bridge.host_binding_ipv4: 127.0.0.1 } } }' \
    >"$work/compose/docker-compose.override.yaml"
}
