#!/usr/bin/env bash
# Uploads the packages and the image that the try scripts tested. Each upload is skipped, with a warning, unless its secret is set.
#   Packages: the secret NUGET_API_KEY, and NUGET_FEED (the URL of the feed's service index). The release workflow gets a temporary key
#             through trusted publishing if the variable NUGET_USER is set.
#   Image:    the secret REGISTRY_PASSWORD, REGISTRY_USERNAME, and IMAGE_REPOSITORY (HOST/PATH, without a tag)
# If an upload is interrupted, run this script again with RESUME_UPLOAD=true, which skips the packages that the feed already has.
set -euo pipefail
. "$(dirname "$0")/common.sh"

# report LEVEL MESSAGE: in GitHub Actions, the message also appears on the run's summary page.
report() { echo "${GITHUB_ACTIONS:+::$1::}$2"; }

need_tested() {
  need_built "$1"
  checksums "$1" | cmp --silent - "$output/$1.tested" || fail "The files in $output/$1 are untested. Run scripts/release/try-$1.sh."
}

check_package_settings() {
  [ -n "${NUGET_FEED-}" ] || fail "To publish the packages, set NUGET_FEED to the URL of the feed's service index."
  need_tested packages
  need_dotnet
}

check_image_settings() {
  [ -n "${REGISTRY_USERNAME-}" ] || fail 'REGISTRY_PASSWORD is set, so set REGISTRY_USERNAME too.'
  # Docker uses its default registry unless the first segment has a dot or a port.
  [[ ${IMAGE_REPOSITORY-} =~ ^[a-z0-9-]+[.:][a-z0-9.:-]+(/[a-z0-9._-]+)+$ ]] ||
    fail 'Set IMAGE_REPOSITORY to a lowercase name with a host and no tag, such as registry.example/team/raftnode.'
  need_tested image
  # Use a temporary configuration, because Docker saves the password in it.
  DOCKER_CONFIG=$(mktemp -d)
  export DOCKER_CONFIG
  trap 'rm -rf "$DOCKER_CONFIG"' EXIT
  docker login --username "$REGISTRY_USERNAME" --password-stdin "${IMAGE_REPOSITORY%%/*}" <<<"$REGISTRY_PASSWORD" ||
    fail 'Logging in to the registry failed, so nothing was published. Check REGISTRY_USERNAME and REGISTRY_PASSWORD.'
}

# push FILE [OPTION...]: NuGet also succeeds if it skips the file, so this checks its output.
push() {
  local log
  log=$(DOTNET_CLI_UI_LANGUAGE=en dotnet nuget push "$output/packages/$1" "${@:2}" --source "$NUGET_FEED" --api-key "$NUGET_API_KEY" \
    --skip-duplicate 2>&1) || fail "$log"$'\n'"Uploading $1 failed. Fix the error above, and run this step again."
  echo "$log"
  if [[ $log = *'Your package was pushed'* ]]; then
    uploaded+=("$1")
  elif [[ $1 = *.snupkg || ${RESUME_UPLOAD-} = true ]]; then
    skipped+=("$1")
  else
    fail "The feed already has $1, or its ID is reserved. To continue an interrupted upload, set the variable RESUME_UPLOAD to true."
  fi
}

publish_packages() {
  local package uploaded=() skipped=()
  for package in "${packages[@]}"; do
    # Push the symbols separately, so that a second attempt uploads them even if the feed already has the package.
    push "$package.$version.nupkg" --no-symbols
    push "$package.$version.snupkg"
  done
  [ ${#uploaded[@]} -eq 0 ] || report notice "Published to $NUGET_FEED: ${uploaded[*]}"
  [ ${#skipped[@]} -eq 0 ] || report warning "Not uploaded, because the feed already has them or doesn't accept them: ${skipped[*]}"
}

publish_image() {
  docker load --quiet --input "$output/image/raftnode.tar"
  docker tag "$image" "$IMAGE_REPOSITORY:$version"
  docker push "$IMAGE_REPOSITORY:$version"
  report notice "Published $IMAGE_REPOSITORY:$version."
}

[ $# -eq 0 ] || fail 'publish.sh takes no arguments. For its settings, see "Release" in CONTRIBUTING.md.'
no_key="there is no NUGET_API_KEY (for trusted publishing, set the workflow's variable NUGET_USER)"
if [ -z "${NUGET_API_KEY-}${REGISTRY_PASSWORD-}" ]; then
  report warning "Nothing was published: $no_key, and no REGISTRY_PASSWORD. See \"Release\" in CONTRIBUTING.md."
  exit 0
fi

# Check all settings first, because an upload can't be undone.
[ -z "${NUGET_API_KEY-}" ] || check_package_settings
[ -z "${REGISTRY_PASSWORD-}" ] || check_image_settings
if [ -n "${NUGET_API_KEY-}" ]; then publish_packages; else report warning "The packages weren't published: $no_key."; fi
if [ -n "${REGISTRY_PASSWORD-}" ]; then publish_image; else report warning "The image wasn't published: REGISTRY_PASSWORD isn't set."; fi
