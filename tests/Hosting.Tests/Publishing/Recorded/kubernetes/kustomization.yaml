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
  - name: single
    files:
      - single.sh
  - name: pair
    files:
      - pair.sh
  - name: watched
    files:
      - watched.sh
  - name: watched-sentinel
    files:
      - watched-sentinel.sh
  - name: cluster
    files:
      - cluster.sh
  - name: group
    files:
      - group.sh
secretGenerator:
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
