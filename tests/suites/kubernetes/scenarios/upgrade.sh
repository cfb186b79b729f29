# A deployment that the latest release published is upgraded in place under load, and keeps its data.
# RELEASE_SOURCE can name a checkout of the release that is already built.

release=ca136c21

build_release() {
  git -C "$repository" archive $release | tar --extract --directory "$1"
  (. "$repository/scripts/prerequisites.sh" && build "$1/AppHost")
}

deploy_release() {
  local -x SOURCE APP_TAG=$release POD_SECURITY=baseline
  SOURCE=${RELEASE_SOURCE:-$(cached "release-$release" build_release)}
  if [ ! -e "$CLUSTER_STATE/loaded-$release" ]; then
    "$kubernetes_tests/build-images.sh" raftnode api
    touch "$CLUSTER_STATE/loaded-$release"
  fi

  # The release always publishes all four topologies, so remove the other three.
  run_publisher
  for other in master-replica sentinel cluster raft; do
    [ "$other" = "$topology" ] || sed -i "/- \"\?$other\.yaml\"\?\$/d" "$files/kustomization.yaml"
  done
  apply
  await_ready
}

run() {
  deploy_release
  start_writer
  deploy
  await_shape default
  await_healthy

  # Check that the upgraded nodes can also fail over.
  restart_primary
  stop_writer
}
