# These files are overwritten on every publish. Put your changes in an overlay that includes this kustomization.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - single.yaml
  - pair.yaml
  - watched.yaml
  - cluster.yaml
  - group.yaml
  - api.yaml
configMapGenerator:
  - name: single-scripts
    files:
      - single.sh
      - "_runtime.sh"
    options:
      labels:
        redis-topologies/scripts: single
  - name: pair-scripts
    files:
      - pair.sh
      - "_runtime.sh"
    options:
      labels:
        redis-topologies/scripts: pair
  - name: watched-scripts
    files:
      - watched.sh
      - "_runtime.sh"
    options:
      labels:
        redis-topologies/scripts: watched
  - name: watched-sentinel-scripts
    files:
      - watched-sentinel.sh
      - "_runtime.sh"
    options:
      labels:
        redis-topologies/scripts: watched-sentinel
  - name: cluster-scripts
    files:
      - cluster.sh
      - "_runtime.sh"
    options:
      labels:
        redis-topologies/scripts: cluster
  - name: group-scripts
    files:
      - group.sh
      - "_runtime.sh"
    options:
      labels:
        redis-topologies/scripts: group
  - name: single-scripts-1
    files:
      - "_agent.1"
    options:
      labels:
        redis-topologies/scripts: single
  - name: pair-scripts-1
    files:
      - "_agent.1"
    options:
      labels:
        redis-topologies/scripts: pair
  - name: watched-scripts-1
    files:
      - "_agent.1"
    options:
      labels:
        redis-topologies/scripts: watched
  - name: cluster-scripts-1
    files:
      - "_agent.1"
    options:
      labels:
        redis-topologies/scripts: cluster
  - name: group-scripts-1
    files:
      - "_agent.1"
    options:
      labels:
        redis-topologies/scripts: group
secretGenerator:
  - name: single-secrets
    envs:
      - single.env
  - name: pair-secrets
    envs:
      - pair.env
  - name: watched-secrets
    envs:
      - watched.env
  - name: cluster-secrets
    envs:
      - cluster.env
  - name: group-secrets
    envs:
      - group.env
  - name: testhost-secrets
    envs:
      - testhost.env
