# Runs Prometheus with the published scrape configuration and alert rules.

# Use conda-forge's build, because Debian's has no Kubernetes service discovery.
create_prometheus() { micromamba create --quiet --yes --prefix "$1/environment" --channel conda-forge prometheus; }

# Scrapes every two seconds and shortens the 'for' duration of each alert, so that a test takes seconds. The expressions are unchanged.
start_prometheus() {
  local directory=$work/prometheus program
  program=$(cached prometheus create_prometheus)/environment/bin/prometheus
  mkdir "$directory"
  sed 's/^\( *for:\) .*/\1 4s/' "$files/monitoring/alerts.yaml" >"$directory/alerts.yaml"
  {
    echo 'global: { evaluation_interval: 2s }'
    sed -e 's/scrape_interval: .*/scrape_interval: 2s/' \
      -e "s|^\(      \)\- role: pod|&\n\1  kubeconfig_file: $CLUSTER_STATE/kubeconfig\n\1  namespaces: { names: [$namespace] }|" \
      "$files/monitoring/prometheus.yaml"
  } >"$directory/prometheus.yaml"
  prometheus_address=127.0.0.1:$((20000 + BASHPID % 10000))
  in-cluster "$program" --config.file "$directory/prometheus.yaml" --storage.tsdb.path "$directory/data" \
    --web.listen-address "$prometheus_address" >"$directory/log" 2>&1 &
  on_exit kill $!
}

# query EXPRESSION: prints the result as a JSON array.
query() {
  in-cluster curl --silent --show-error --fail-with-body "http://$prometheus_address/api/v1/query" --data-urlencode "query=$1" |
    jq --exit-status .data.result
}
count_series() { query "$1" | jq length; }

firing_alerts() { query 'ALERTS{alertstate="firing"}' | jq --raw-output 'map(.metric.alertname) | unique | join(" ")'; }
is_firing() {
  local alerts
  alerts=$(firing_alerts) && echo "Firing: $alerts" >&2 && grep -qw "$1" <<<"$alerts"
}

await_alert() { await "the alert $1" is_firing "$1" && note "$1"; }
has_no_alerts() { firing_alerts && prints 0 count_series 'ALERTS{alertstate="firing"}'; }
await_no_alerts() { await 'all alerts to resolve' has_no_alerts; }

# Prints the title of each dashboard panel that has a query without data. The Quorum panel has one query for each kind of topology.
empty_panels() {
  local title expression
  jq --raw-output '.panels[] | .title as $title | .targets | map(.expr) | if $title == "Quorum" then join(" or ") else .[] end
    | "\($title)\t\(.)"' "$files/monitoring/dashboard.json" |
    sed "s/\$namespace/$namespace/g; s/\$topology/$topology/g; s/\$__rate_interval/20s/g" | while IFS=$'\t' read -r title expression; do
    [ "$(count_series "$expression")" -gt 0 ] || echo "$title"
  done | paste -sd ,
}
