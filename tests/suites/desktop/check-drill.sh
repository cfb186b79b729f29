#!/usr/bin/env bash
# Adds fault injection to a solution that already has a persistent Redis container, drills it twice, and removes the call again.
# Started by the desktop suite, as the laptop's user.
#   check-drill.sh FEED VERSION [volume] [tls]
set -euo pipefail
feed=$1 version=$2 options=" ${*:3} " log=/tmp/drill.log
repository=$(cd "$(dirname "$0")/../../.." && pwd)
# A new home directory has no cached packages, user secrets, or certificates.
export HOME=/tmp/home MSBUILDDISABLENODEREUSE=1 UseSharedCompilation=false
mkdir -p $HOME/shop/{Api,AppHost/Properties}
cd $HOME/shop

fail() {
  tail -n 40 $log
  echo "FAILED: $*"
  exit 1
}

# expect DESCRIPTION OUTPUT COMMAND...: waits up to 30 seconds for a command to print the output.
expect() {
  local actual deadline=$((SECONDS + 30))
  until actual=$("${@:3}") && [ "$actual" = "$2" ]; do
    [ $SECONDS -lt $deadline ] || fail "$1: expected '$2', but got '$actual'."
    sleep 0.5
  done
}

write_solution() {
  local aspire client
  aspire=$(sed -n 's|.*<MinimumAspireVersion>\(.*\)<.*|\1|p' "$repository/Directory.Packages.props")
  client=$(sed -n 's|.*"StackExchange.Redis" Version="\(.*\)".*|\1|p' "$repository/Directory.Packages.props")
  sed "s|<clear/>|&<add key=\"feed\" value=\"$feed\"/>|" /home/dev/nuget.config >nuget.config
  cat >Directory.Build.props <<END
<Project>
  <PropertyGroup>
    <TargetFramework>net11.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings><Nullable>enable</Nullable><NoWarn>ASPIRE010</NoWarn>
  </PropertyGroup>
</Project>
END
  cat >Api/Api.csproj <<END
<Project Sdk="Microsoft.NET.Sdk.Web">
  <ItemGroup><PackageReference Include="StackExchange.Redis" Version="$client" /></ItemGroup>
</Project>
END
  cp "$repository/Hosting/Drills/Causes/Fixes/QuitOnReadOnly.cs" Api
  cat >Api/Program.cs <<'END'
var app = WebApplication.Create(args);
var redis = StackExchange.Redis.ConnectionMultiplexer.Connect($"{app.Configuration.GetConnectionString("cache")},abortConnect=false");
_ = redis.QuitOnReadOnlyAsync();
app.MapGet("/", () => redis.GetDatabase().StringIncrementAsync("visits"));
app.Run();
END
  cat >AppHost/AppHost.csproj <<END
<Project Sdk="Aspire.AppHost.Sdk/$aspire">
  <PropertyGroup><OutputType>Exe</OutputType><UserSecretsId>shop</UserSecretsId></PropertyGroup>
  <ItemGroup>
    <ProjectReference Include="../Api/Api.csproj" />
    <PackageReference Include="RedisTopologies.Hosting" Version="$version" />
  </ItemGroup>
</Project>
END
  cat >AppHost/Properties/launchSettings.json <<'END'
{ "profiles": { "http": { "commandName": "Project", "applicationUrl": "http://localhost:15100", "environmentVariables": {
  "DOTNET_ENVIRONMENT": "Development", "ASPIRE_ALLOW_UNSECURED_TRANSPORT": "true",
  "ASPIRE_DASHBOARD_OTLP_ENDPOINT_URL": "http://localhost:15101" } } } }
END
}

# write_apphost CALL
write_apphost() {
  cat >AppHost/Program.cs <<END
var builder = DistributedApplication.CreateBuilder(args);
var cache = builder.AddRedis("cache").WithLifetime(ContainerLifetime.Persistent)$([[ $options != *' volume '* ]] || echo '.WithDataVolume()')$1;
builder.AddProject<Projects.Api>("api").WithHttpEndpoint(5100, isProxied: false).WithReference(cache).WaitFor(cache);
builder.Build().Run();
END
}

list_containers() { "$CLI" ps --all --quiet | xargs "$CLI" inspect --format '{{.Name}} {{.Id}} {{.State.Status}} {{.State.StartedAt}}' | sort; }

list_processes() { pgrep --list-name --exact 'dotnet|dcp.*|AppHost|Api|Aspire.*' || true; }

# visit COUNT: starts the solution, checks that the next visit has the specified number, and stops the solution.
visit() {
  dotnet run --project AppHost >$log 2>&1 &
  local apphost=$! count deadline=$((SECONDS + 600))
  until count=$(curl --silent --fail http://localhost:5100/); do
    { kill -0 $apphost && [ $SECONDS -lt $deadline ]; } || fail "The app didn't start."
    sleep 1
  done
  [ "$count" = "$1" ] || fail "Expected visit $1, but got $count."
  kill $apphost
  wait $apphost || true
  expect 'Processes after a run' '' list_processes
}

drill() {
  dotnet run --project AppHost -- --drill cache --yes "$@" >$log 2>&1 || fail "The drill exited with code $?."
  cat $log
  expect 'Processes after a drill' '' list_processes
}

if [[ $options = *' tls '* ]]; then
  export SSL_CERT_DIR=$HOME/.aspnet/dev-certs/trust:/usr/lib/ssl/certs
  dotnet dev-certs https --trust >$log 2>&1 || fail "The developer certificate couldn't be trusted."
fi
write_solution
write_apphost ''
visit 1
original=$(list_containers)

write_apphost '.WithFaultInjection()'
drill
both=$(list_containers)
[ "$(grep -Ev '^/?cache-1-' <<<"$both")" = "$original" ] || fail "Expected '$original' and cache-1, but got '$both'."
visit 2
drill --scenarios empty-restart
visit 3

write_apphost ''
visit 2
expect 'Containers at the end' "$both" list_containers
echo 'The containers and their data are unchanged, and no process remains.'
