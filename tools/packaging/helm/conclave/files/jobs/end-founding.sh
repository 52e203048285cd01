# Removes the initial voters for good when all controllers have formatted their volumes.
. "${0%/*}/kubernetes.sh"

founding=$core/configmaps/$RELEASE-founding
has_ended=$(get_object "$founding" | jq '.data == null')
[ "$has_ended" != true ] || exit 0

for id in $(seq "$CONTROLLERS"); do
  echo "The job waits until controller $id has formatted its volume."
  while true; do
    is_formatted=$(get_object "$core/pods/$RELEASE-controller-$id" |
      jq 'any(.status.conditions[]?; .type == "Initialized" and .status == "True")')
    [ "$is_formatted" != true ] || break
    [ "$SECONDS" -lt 86400 ] || fail "Controller $id has not formatted its volume within a day. Read the log of its pod."
    sleep 3
  done
done
present=$(get_object "$founding")
[ -z "$present" ] || patch_object "$founding" <<<'{"data": null, "binaryData": null, "immutable": true}'
