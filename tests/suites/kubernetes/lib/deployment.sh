# Applies the published files to a namespace, waits for the rollout and removes the deployment.

k() { kubectl --namespace "$namespace" "$@"; }

# Creates or updates the namespace. It enforces the restricted Pod Security level.
create_namespace() {
  if kubectl get namespace "$namespace" 2>/dev/null | grep -q Terminating; then
    kubectl wait --for delete "namespace/$namespace" --timeout "${timeout_seconds}s" >/dev/null
  fi
  kubectl apply -f - >/dev/null <<END
apiVersion: v1
kind: Namespace
metadata: { name: $namespace, labels: { pod-security.kubernetes.io/enforce: restricted } }
END
}

# Applies $files without waiting for the pods.
apply() {
  cluster replenish-volumes && create_namespace && k apply --kustomize "$files" >"$work/apply.log"
}

# deploy [SETTING...]: publishes, applies, and waits for the rollout.
deploy() { publish "$@" && apply && await_ready; }

await_ready() { await 'all pods to be updated and ready' is_rolled_out; }

# Succeeds if every workload has exactly the requested pods, and all of them are up to date and ready. Otherwise, prints what is pending.
is_rolled_out() {
  k get statefulsets,deployments,pods --output json | jq --exit-status --raw-output '[.items[]
    | if .kind == "Pod" then select(.metadata.deletionTimestamp or .status.phase == "Pending")
      else .spec.replicas as $count | select(.status.observedGeneration != .metadata.generation
        or any(.status | .replicas, .updatedReplicas, .readyReplicas; (. // 0) != $count)) end
    | "\(.kind)/\(.metadata.name)"] + (if .items == [] then ["no workloads"] else [] end) | .[], length == 0'
}

# Prints the state of the pods, recent warnings and the end of each log.
diagnose() {
  local pod
  k get pods --output wide
  k get events --field-selector type=Warning --sort-by .lastTimestamp | tail -n 15
  for pod in $(k get pods --output name); do k logs "$pod" --all-containers --prefix --tail "${1:-15}" || true; done
}

# Deletes the namespace with its volumes, and the published files. Pods get one second to exit, because their data is discarded anyway.
remove() {
  kill_writer
  k delete statefulsets,deployments,jobs --all --cascade=orphan >/dev/null
  k delete pods --all --grace-period 1 --wait=false >/dev/null
  kubectl delete namespace "$namespace" --ignore-not-found --wait=false >/dev/null
  rm -rf "$work"
}
