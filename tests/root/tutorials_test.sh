#!/usr/bin/env bash
# Runs the commands of the README and of each tutorial as they are written. Each page gets namespaces
# of its own, so the usual ports are free, and no process outlives it.
set -eu

# Prints the lines of the page's `sh` blocks as a script. The comments "# fails" and "# prints TEXT"
# become checks.
blocks_of() {
  sed -n '/^```sh$/,/^```$/{/^```/!p}' "$1" |
    sed -E 's/^(.*)# fails$/code=0; \1 || code=$?; [ $code = 1 ]/; s/^(.*)# prints (.*)$/printed=$(\1); [ "$printed" = "\2" ]/'
}

run_script() {
  local work status=0
  work=$(mktemp -d)
  env --chdir "$work" HOME="$work" unshare --net --pid --fork --mount-proc --kill-child \
    timeout 300 bash -exo pipefail -c "ip link set lo up; $1" >"$work/output" 2>&1 </dev/null || status=1
  [ $status = 0 ] || tail -n 30 "$work/output" >&2
  rm -rf "$work"
  return $status
}

# The first example shows its commands after "$", and then the output of the last one.
run_script "{ $(sed -n '/^\$ tools/d; s/^\$ //p' README.md); } >printed
[ \"\$(tail -n 2 printed | xargs)\" = 'first second' ]
$(blocks_of README.md)"

tutorials=$(sed -n '/^## Tutorials/,/^$/s/^- [^(]*(\([^)]*\)).*/docs\/\1/p' docs/README.md)
[ -n "$tutorials" ]
for page in $tutorials; do
  script=$(blocks_of "$page")
  [[ $script == *"cluster start"* ]] || script="conclave cluster start; ${script:?}"
  run_script "$script"
done
