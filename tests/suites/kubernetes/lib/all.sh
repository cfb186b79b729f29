# Loads the functions that scenarios use. You can also source this file in an interactive bash shell, and then call 'use'.

kubernetes_tests=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
repository=$(cd "$kubernetes_tests/../../.." && pwd)

cluster() { "$kubernetes_tests/cluster/cluster.sh" "$@"; }
eval "$(cluster env)"

for part in packages polling publishing deployment topology writer prometheus; do . "$kubernetes_tests/lib/$part.sh"; done
