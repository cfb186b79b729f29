#!/bin/sh
# Stands in for Aspire's orchestrator in tests, and hands it a ready certificate unless Aspire has one for it.
# The orchestrator would generate RSA keys at each start, which costs more than all servers of a topology.
case "$*" in
  *--tls-cert*) ;;
  start-apiserver*) set -- "$@" --tls-cert-file "$TEST_ORCHESTRATOR_TLS.crt" --tls-key-file "$TEST_ORCHESTRATOR_TLS.key" ;;
esac
# The orchestrator starts a copy of itself beside each program. Go's garbage collector would take a third of each start.
export GOGC=400
exec "$TEST_ORCHESTRATOR" "$@"
