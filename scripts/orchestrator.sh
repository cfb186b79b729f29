#!/bin/sh
# Wraps Aspire's orchestrator (DCP) in tests, and passes it a pregenerated certificate unless Aspire provides one. Otherwise DCP generates
# RSA keys on every start, which costs more than starting all the servers of a topology.
case "$*" in
  *--tls-cert*) ;;
  start-apiserver*) set -- "$@" --tls-cert-file "$TEST_ORCHESTRATOR_TLS.crt" --tls-key-file "$TEST_ORCHESTRATOR_TLS.key" ;;
esac
# DCP starts a monitor process for each app. Run Go's garbage collector less often, because it takes about a third of each startup.
export GOGC=400
exec "$TEST_ORCHESTRATOR" "$@"
