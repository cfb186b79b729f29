# Provides persistent volumes that behave like cloud disks: any node can mount one, it contains lost+found, and it is never reused.

# The number of unclaimed volumes to keep available. This is enough for several topologies to start at the same time.
spare_volumes=40

create_storage_class() {
  kubectl create -f - >/dev/null <<END
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: disks, annotations: { storageclass.kubernetes.io/is-default-class: "true" } }
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
END
}

# Deletes the volumes whose claims were deleted, and creates new ones to replace them.
replenish_volumes() {
  local volumes name directory
  volumes=$(kubectl get persistentvolumes --no-headers --output custom-columns=:.metadata.name,:.status.phase)
  for name in $(awk '$2 == "Released" { print $1 }' <<<"$volumes"); do
    kubectl delete persistentvolume "$name" --wait=false --ignore-not-found >/dev/null
    rm -rf "$state/volumes/$name"
  done
  mkdir -p "$state/volumes"
  for _ in $(seq $((spare_volumes - $(grep -c Available <<<"$volumes" || true)))); do
    directory=$state/volumes/disk-$(openssl rand -hex 4)
    install -d -m 755 "$directory"
    install -d -m 700 "$directory/lost+found"
    cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: ${directory##*/} }
spec:
  storageClassName: disks
  capacity: { storage: 100Gi }
  accessModes: [ReadWriteOnce, ReadWriteMany]
  local: { path: "$directory" }
  nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/os, operator: Exists }] }] } }
END
  done | { manifest=$(cat) && [ -z "$manifest" ] || kubectl create -f - <<<"$manifest" >/dev/null; }
}
