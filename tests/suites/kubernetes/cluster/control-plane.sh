# Runs etcd, the Kubernetes control plane and CoreDNS.

write_credentials() {
  local token
  token=$(openssl rand -hex 16)
  openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj /CN=kubernetes -keyout "$state/key.pem" -out "$state/certificate.pem" \
    -addext "subjectAltName=IP:$control,IP:$net.128.1,DNS:kubernetes.default.svc" 2>/dev/null
  echo "$token,admin,admin,system:masters" >"$state/tokens.csv"
  cat >"$state/kubeconfig" <<END
apiVersion: v1
kind: Config
current-context: test
clusters: [{ name: test, cluster: { server: "https://$control:6443", certificate-authority: "$state/certificate.pem" } }]
users: [{ name: admin, user: { token: "$token" } }]
contexts: [{ name: test, context: { cluster: test, user: admin } }]
END
}

write_commands() {
  mkdir -p "$state/bin"
  cat >"$state/bin/in-cluster" <<END
#!/bin/sh
exec nsenter --target "\$(cat '$state/control/pid')" --net env -u http_proxy -u https_proxy -u HTTP_PROXY -u HTTPS_PROXY "\$@"
END
  cat >"$state/bin/kubectl" <<END
#!/bin/sh
exec '$state/bin/in-cluster' '$tools/bin/kubectl' --kubeconfig '$state/kubeconfig' --cache-dir '$state/kubectl' "\$@"
END
  chmod +x "$state/bin/in-cluster" "$state/bin/kubectl"
  # Use the legacy iptables backend, because the nftables backend requires the nft_compat kernel module.
  for name in {iptables,ip6tables}{,-save,-restore}; do ln -s "$(command -v xtables-legacy-multi)" "$state/bin/$name"; done
}

# dns SECONDS: sets the DNS cache duration. CoreDNS reloads its configuration within three seconds. External names don't resolve.
dns() {
  local cache=
  [ "$1" = 0 ] || cache="cache $1"
  cat >"$state/Corefile" <<END
. {
  template ANY ANY {
    rcode NXDOMAIN
  }
}
cluster.local in-addr.arpa {
  errors
  reload 2s 1s
  $cache
  kubernetes cluster.local in-addr.arpa {
    kubeconfig $state/kubeconfig test
    pods insecure
    ttl $(($1 > 5 ? $1 : 5))
  }
}
END
}

run_control() {
  local access=(--kubeconfig "$state/kubeconfig" --leader-elect=false --secure-port 0)
  daemon etcd --data-dir /run/etcd
  daemon kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address "$control" --advertise-address "$control" \
    --service-cluster-ip-range "$net.128.0/20" --authorization-mode RBAC --token-auth-file "$state/tokens.csv" \
    --tls-cert-file "$state/certificate.pem" --tls-private-key-file "$state/key.pem" --kubelet-preferred-address-types InternalIP \
    --service-account-issuer https://kubernetes.default.svc --service-account-key-file "$state/key.pem" \
    --service-account-signing-key-file "$state/key.pem"
  await 'the API server' "$tools/bin/kubectl" --kubeconfig "$state/kubeconfig" get --raw /readyz
  daemon kube-controller-manager "${access[@]}" --service-account-private-key-file "$state/key.pem" \
    --root-ca-file "$state/certificate.pem" --flex-volume-plugin-dir /run/flex
  daemon kube-scheduler "${access[@]}"
  daemon coredns -conf "$state/Corefile"
}
