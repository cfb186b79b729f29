# A deployment that the latest release published is upgraded in place under load, and keeps its data.
# RELEASE_SOURCE can name a checkout of the release that is already built.

latest_release() { "$repository/scripts/release/latest.sh"; }

build_release() {
  git -C "$repository" archive "$release" | tar --extract --directory "$1"
  (. "$repository/scripts/prerequisites.sh" && build "$1/AppHost")
}

deploy_release() {
  local release
  release=$(latest_release)
  local -x SOURCE APP_TAG=$release
  SOURCE=${RELEASE_SOURCE:-$(cached "release-$release" build_release)}
  if [ ! -e "$CLUSTER_STATE/loaded-$release" ]; then
    "$kubernetes_tests/build-images.sh" raftnode api
    touch "$CLUSTER_STATE/loaded-$release"
  fi
  deploy
}

set_partition() { k patch statefulset "$topology" -p "{\"spec\":{\"updateStrategy\":{\"rollingUpdate\":{\"partition\":$1}}}}"; }

# Follows the upgrade guide, because a 0.5 sentinel can shut down during its own failover.
update_sentinels_first() {
  set_partition 1000
  publish
  apply
  k rollout status statefulset "$topology-sentinel" --timeout 5m
  set_partition 0
  await_ready
}

run() {
  deploy_release
  start_writer
  if [ "$topology" = sentinel ]; then update_sentinels_first; else deploy; fi
  await_shape default
  await_healthy

  # Check that the upgraded nodes can also fail over.
  restart_primary
  stop_writer
}
