#!/usr/bin/env bash
# Checks that every public member that a release's user docs name still exists, or is listed as removed in the upgrade guide.
# That list is the first column of a table with the header 'Removed', in this version's section.
# It compares the PublicAPI files, and the build checks that those files match the code.
#   scripts/release/check-api.sh [COMMIT]    the default is the latest release
set -euo pipefail
. "$(dirname "$0")/common.sh"

# Reads Markdown, and prints the identifiers in its code blocks and code spans on one line.
code_words() {
  awk -F '`' '/^ *```/ { is_block = !is_block; next } is_block { print; next } { for (i = 2; i <= NF; i += 2) print $i }' |
    tr -cs 'A-Za-z0-9_' ' '
  echo
}

# Prints the entries that a page names and the upgrade steps don't. Many types have a member such as Count, so a page must name the member's
# type too. A type or an extension method needs only its own name.
unexplained() {
  awk -v steps=" $steps " '
    FILENAME == ARGV[1] { pages[FNR] = " " $0 " "; next }
    {
      path = $0
      sub(/(\(| ->| = ).*/, "", path)
      gsub(/<[^>]*>|\[.*\]|\.(get|set|init)$/, "", path)
      count = split(path, words, /[. ]/)
      name = " " words[count] " "
      type = / ->/ && !/\(this / ? " " words[count - 1] " " : name
      if (!index(steps, name)) for (page in pages) if (index(pages[page], name) && index(pages[page], type)) { print; break }
    }' <(echo "$pages") -
}

release=${1:-$(scripts/release/latest.sh)} status=0
files=$(git ls-tree -r --name-only "$release")
projects=$(sed -n 's|/PublicAPI\.Shipped\.txt$||p' <<<"$files")
[ -n "$projects" ] || fail "$release isn't a commit with PublicAPI files."
pages=$(grep -E '^(docs/.*\.md|([A-Z][^/]*/)?README\.md)$' <<<"$files" | grep -vE '^docs/(design/|upgrading\.md)' |
  while read -r page; do git show "$release:$page" | code_words; done)
steps=$(awk -F '|' -v heading="## Version ${version%.*}" '
  /^## / { is_current = $0 == heading }
  !/^\|/ { is_table = 0 }
  is_current && is_table { print $2 }
  /^\| Removed \|/ { is_table = 1 }' docs/upgrading.md | code_words)

for project in $projects; do
  released=$(git grep -hv '(forwarded, ' "$release" -- "$project/PublicAPI.*.txt" | remaining_members)
  broken=$(LC_ALL=C comm -23 <(echo "$released") <(grep -h '' "$project"/PublicAPI.*.txt | remaining_members) | unexplained)
  if [ -z "$broken" ]; then
    echo "$project has every member that the docs of $release name, or an upgrade step for it."
  else
    printf '%s is missing these members, which the docs of %s name. Restore them, or list them as removed in docs/upgrading.md:\n%s\n' \
      "$project" "$release" "$broken" >&2
    status=1
  fi
done
exit $status
