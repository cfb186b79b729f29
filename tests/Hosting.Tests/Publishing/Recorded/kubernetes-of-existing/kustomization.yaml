# Publishing writes these files anew. Your own changes belong in a kustomization that includes this one.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - api.yaml
secretGenerator:
  - name: testhost-secrets
    envs:
      - testhost.env
