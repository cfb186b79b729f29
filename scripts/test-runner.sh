# Functions that build and run xUnit projects. Source this file in the repository root, after prerequisites.sh and report.sh.
# The caller sets 'projects' to the project directories, 'filter' to a 'dotnet test' filter, and 'has_coverage' to yes or no.

# The test projects that collect coverage.
covering_projects='RaftNode.Tests Conformance.Tests RedisLib.Tests RedisLib.IntegrationTests'

# The directories of all test projects. A checkout can also have the leftover build output of a deleted project.
all_projects=(tests/*Tests/*.csproj)
all_projects=("${all_projects[@]%/*}")

# Prints a solution filter with the selected projects. Their references are built too.
print_solution_filter() {
  local project paths=
  for project in "${projects[@]}"; do paths+="${paths:+, }\"$project/${project##*/}.csproj\""; done
  printf '{ "solution": { "path": "%s", "projects": [%s] } }\n' "$PWD/aspire.sln" "$paths"
}

# prepare_projects SOLUTION [MSBUILD_OPTION...]: installs the tools that the tests need, and builds a solution or a solution filter.
# Logs and results go to the directory $results.
prepare_projects() {
  need_dotnet
  install redis-server redis-server
  install openssl openssl
  install python3 python3
  install chromium chromium
  # Required by the tests that use Node.js clients.
  need_node
  # The publishing tests validate the generated files with these tools.
  install docker-compose docker-compose
  install kubectl kubernetes-client

  # Coverage can't measure the ReadyToRun images from an earlier run. Delete them, so that the build copies the IL assemblies again.
  [ "$has_coverage" = no ] || rm -f tests/*Tests/bin/Release/net11.0/{RaftNode.Engine,RedisLib,RedisLib.Resp}.dll
  build "$@" "-fileLoggerParameters:ErrorsOnly;LogFile=$results/build-errors" || {
    record "$(scripts/test-report.sh build "$results/build-errors")"
    exit 1
  }
  # ReadyToRun code would bypass the IL that coverage instruments.
  [ "$has_coverage" = yes ] || scripts/compile-ahead.sh "${projects[@]}" || record failed scripts/compile-ahead.sh
}

# run_projects PROJECT...: runs the projects in order, skipping any that weren't selected or that have already been started.
run_projects() {
  local project name options
  for project in "$@"; do
    name=$(basename "$project")
    [[ " ${projects[*]} " == *" $project "* ]] && mkdir "$results/$name.taken" 2>/dev/null || continue
    options=()
    [ -z "$filter" ] || options+=(--filter "$filter")
    # Coverage includes the server processes that a test starts, provided that they shut down cleanly.
    if [[ $has_coverage = yes && " $covering_projects " == *" $name "* ]]; then
      # 'dotnet test' doesn't read the project file when it's given an assembly, so pass the collector's path explicitly.
      options+=(--collect 'Code Coverage;Format=cobertura')
      options+=(--test-adapter-path "$(dotnet msbuild "$project" -getProperty:TraceDataCollectorDirectoryPath)")
    fi
    check scripts/test-project.sh "$results" "$project" "${options[@]}"
  done
}

# in_parallel FUNCTION FUNCTION: runs two functions at once. They are joined in a pipeline, because background jobs would ignore Ctrl+C.
in_parallel() { { "$1" >&3 3>&- | "$2" 3>&-; } 3>&1 || record failed "$1 or $2 stopped early, so some tests didn't run"; }

# Deletes $results, after copying the .trx files to the directory $kept_results if that variable isn't empty.
remove_results() {
  [ -z "$kept_results" ] || { mkdir -p "$kept_results" && find "$results" -maxdepth 1 -name '*.trx' -exec cp {} "$kept_results" \;; }
  rm -rf "$results"
}

print_coverage() {
  printf '\n'
  find "$results" -name '*.cobertura.xml' -exec scripts/coverage.sh RaftNode.Engine RedisLib RedisLib.Resp -- {} + | grep . ||
    record failed "--coverage produced no report. Only these projects collect coverage: $covering_projects"
}
