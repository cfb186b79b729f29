#!/usr/bin/env bash
# Drills an AppHost from Aspire's template, for which 'dotnet run' normally starts the Aspire CLI. The CLI hides the AppHost's output and
# returns 0 after Ctrl+C, so the hosting package has to bypass it. The AppHost then uses only its standard output, as it does on Windows.
# check-packages.sh runs this script with the Aspire CLI on the PATH.
#   tests/suites/packages/check-template.sh FEED PACKAGE_VERSION ASPIRE_VERSION
set -euo pipefail
cd "$(dirname "$0")/../../.."
. scripts/prerequisites.sh
[ $# -eq 3 ] || fail 'Usage: check-template.sh FEED PACKAGE_VERSION ASPIRE_VERSION'
feed=$1 version=$2 aspire=$3

need_dotnet
has aspire || fail "The Aspire CLI is missing: install it with 'dotnet tool install --global Aspire.Cli --version $aspire'."
install redis-server redis-server
install script bsdutils
export ASPIRE_CLI_TELEMETRY_OPTOUT=1 ASPIRE_VERSION_CHECK_DISABLED=true MSBUILDDISABLENODEREUSE=1 UseSharedCompilation=false

work=$(mktemp -d)
apphost=
trap '[ -z "$apphost" ] || { kill -- "-$apphost"; wait; }; rm -rf "$work"' EXIT
cd "$work"

create_solution() {
  local hive=(--debug:custom-hive "$work/templates") add_api='AddDotnetProject'
  [ "${aspire%%.*}" -ge 17 ] || add_api=AddProject
  # Download the templates with a restore, because 'dotnet new install' doesn't support every kind of package source.
  cat >Templates.csproj <<PROJECT
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup><TargetFramework>net11.0</TargetFramework></PropertyGroup>
  <ItemGroup><PackageDownload Include="Aspire.ProjectTemplates" Version="[$aspire]" /></ItemGroup>
</Project>
PROJECT
  dotnet restore Templates.csproj --packages downloads --verbosity quiet
  dotnet new install downloads/aspire.projecttemplates/*/*.nupkg "${hive[@]}" >log
  dotnet new aspire-apphost --output AppHost --framework net11.0 --no-restore --no-update-check "${hive[@]}" >log
  dotnet new web --output Api --no-https --no-restore >log
  echo "<configuration><packageSources><add key=\"redis-topologies\" value=\"$feed\" /></packageSources></configuration>" >nuget.config
  dotnet add AppHost package RedisTopologies.Hosting --version "$version" --no-restore >log
  dotnet add Api package StackExchange.Redis --version 3.4.35 --no-restore >log
  [ $add_api != AddProject ] || dotnet add AppHost reference Api >log

  cat >Api/Program.cs <<'CODE'
var app = WebApplication.Create(args);
var redis = await StackExchange.Redis.ConnectionMultiplexer.ConnectAsync(app.Configuration.GetConnectionString("cache")!);
app.MapGet("/", () => redis.GetDatabase().StringIncrementAsync("visits"));
app.Run();
CODE
  cat >AppHost/AppHost.cs <<CODE
var builder = DistributedApplication.CreateBuilder(args);
var cache = builder.AddRedis("cache").WithFaultInjection();
cache.AsTopology().WithRuntime(RedisRuntime.Process);
builder.$add_api("api", "../Api/Api.csproj").WithReference(cache).WaitFor(cache);
builder.Build().Run();
CODE
}

# expect ACTUAL_EXIT_CODE EXPECTED_EXIT_CODE TEXT...: checks the exit code, and that the log contains each text.
expect() {
  local text
  [ "$1" = "$2" ] || fail "$(<log)"$'\n'"$name: failed: the exit code is $1 instead of $2."
  for text in "${@:3}"; do
    grep --quiet --fixed-strings -- "$text" log || fail "$(<log)"$'\n'"$name: failed: the output doesn't contain '$text'."
  done
  printf '%s: passed\n' "$name"
}

# Prints the IDs of the processes that run in the solution's directory, except this script's own.
list_leftovers() { find /proc/[0-9]*/cwd -maxdepth 0 -lname "$work/*" 2>/dev/null | cut -d/ -f3 || true; }

create_solution
dotnet dev-certs https >log
drill=(--drill cache --yes --scenarios outage --outage 3s --baseline 4s --report-directory drill)

# Nothing has been restored yet, as in the GitHub Actions job of the guide.
name="A drill of Aspire $aspire's template, redirected to a file"
status=0
timeout 600 dotnet run --project AppHost -- "${drill[@]}" --max-latency 1ms >log 2>&1 || status=$?
expect $status 1 'Running outage' budget "$work/drill/"

name="A drill of Aspire $aspire's template, in a terminal"
status=0
timeout 600 script --quiet --return --command "dotnet run --no-build --project AppHost -- ${drill[*]}" /dev/null >log </dev/null || status=$?
expect $status 0 'Running outage' "$work/drill/"

# Job control gives the command its own process group, and Ctrl+C signals the whole group. A script that runs in the background ignores
# SIGINT, so the command must not inherit that.
name="Ctrl+C in a drill of Aspire $aspire's template, redirected to a pipe"
mkfifo pipe
set -m
env --default-signal=INT dotnet run --no-build --project AppHost -- "${drill[@]}" >pipe 2>&1 </dev/null &
apphost=$!
set +m
while IFS= read -r -t 300 line; do
  printf '%s\n' "$line"
  [[ $line != *'Running outage'* ]] || kill -INT -- "-$apphost"
done <pipe >log
status=0
wait "$apphost" || status=$?
apphost=
deadline=$((SECONDS + 30))
while [ -n "$(list_leftovers)" ]; do
  [ $SECONDS -lt $deadline ] || fail "$name: failed: these processes are still running: $(list_leftovers | xargs)"
  sleep 0.2
done
expect $status 2 'Canceling the drill' 'was canceled'
