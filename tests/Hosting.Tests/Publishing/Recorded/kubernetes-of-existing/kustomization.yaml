# These files are overwritten on every publish. Put your changes in an overlay that includes this kustomization.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - api.yaml
secretGenerator:
  - name: testhost-secrets
    envs:
      - testhost.env
