# A deployment that the latest release published is upgraded in place under load, and keeps its data.
# RELEASE_SOURCE can name a checkout of the release that is already built.

latest_release() { "$repository/scripts/release/latest.sh"; }

build_release() { "$repository/scripts/release/build.sh" "$release" "$1" AppHost; }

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

# Redis nodes of version 0.7 can't work with later ones, so the upgrade guide stops all of them first. A Raft group gets a rolling update.
stop_nodes() {
  local sets=("statefulset/$topology")
  [ "$topology" != sentinel ] || sets+=("statefulset/$topology-sentinel")
  k scale --replicas=0 "${sets[@]}"
  await 'the old pods to be gone' prints '' k get pods --output name --selector "app.kubernetes.io/name in ($topology, $topology-sentinel)"
}

run() {
  deploy_release
  start_writer
  publish
  [ "$topology" = raft ] || stop_nodes
  apply
  await_ready
  await_shape default
  await_healthy

  # Check that the upgraded nodes can also fail over.
  restart_primary
  stop_writer
}
