# These files are overwritten on every publish. Put your changes in an overlay that includes this kustomization.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - pair.yaml
  - seed.yaml
  - store.yaml
  - api.yaml
  - web.yaml
  - built.yaml
configMapGenerator:
  - name: pair-scripts
    files:
      - pair.sh
      - "_runtime.sh"
    options:
      labels:
        redis-topologies/scripts: pair
  - name: pair-scripts-1
    files:
      - "_agent.1"
    options:
      labels:
        redis-topologies/scripts: pair
secretGenerator:
  - name: pair-secrets
    envs:
      - pair.env
  - name: testhost-secrets
    envs:
      - testhost.env
