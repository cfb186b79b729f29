#!/usr/bin/env bash
# Runs ESLint and the TypeScript type checker on the live page's JavaScript. Exits with code 1 if either reports a problem.
set -uo pipefail
cd "$(dirname "$0")/../../.." || exit 1
lint=tests/suites/lint

npm ci --prefix $lint --ignore-scripts --no-audit --no-fund --prefer-offline --loglevel=error || exit 1

status=0
$lint/node_modules/.bin/eslint --config $lint/eslint.config.js --max-warnings 0 Hosting/Dashboard/LivePage/Assets || status=1
$lint/node_modules/.bin/tsc --project $lint/tsconfig.json || status=1
exit $status
