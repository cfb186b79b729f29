#!/bin/sh
# Stands in for Aspire's orchestrator in tests, and hands it a ready certificate unless Aspire has one for it.
# The orchestrator would generate RSA keys at each start, which costs more than all servers of a topology.
case "$*" in
  *--tls-cert*) ;;
  start-apiserver*) set -- "$@" --tls-cert-file "$TEST_ORCHESTRATOR_TLS.crt" --tls-key-file "$TEST_ORCHESTRATOR_TLS.key" ;;
esac
exec "$TEST_ORCHESTRATOR" "$@"
