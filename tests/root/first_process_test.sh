# SIGTERM and SIGINT must end every command that runs as process 1 of a container. There the kernel
# ignores signals for which the process has no handler.
. "$(dirname "$0")/common.sh"

start_cluster --controllers 1 --brokers 1
conclave topic create t --partitions 1 >/dev/null 2>&1
mkfifo "$dir/input"
exec 9<>"$dir/input"

has_ended() { ! kill -0 "$1" 2>/dev/null; }
# Prints the pid of the process that `unshare` started as process 1.
child_of() { pgrep -P "$1" -x conclave; }

# Conditions that show that a command has started its work.
prints() { echo more | conclave produce t >/dev/null && [ -s "$dir/output" ]; }
stores() { echo line >&9 && [ "$(stored t)" -gt "$before" ]; }
handles_signals() {  # Bit 14 of the caught signals is SIGTERM.
  local caught
  caught=$(sed -n 's/^SigCgt:\t//p' "/proc/$process/status")
  [ $((0x$caught >> 14 & 1)) = 1 ]
}

check() {  # check SIGNAL EXIT_CODE CONDITION COMMAND...
  local signal=$1 expected=$2 condition=$3 status=0
  shift 3
  before=$(stored t)
  : >"$dir/output"
  unshare --fork --pid --mount-proc --kill-child "$(command -v conclave)" "$@" \
    <&9 >"$dir/output" 2>/dev/null &
  local unshare=$!
  eventually child_of "$unshare" >/dev/null || fail "conclave $* did not start"
  process=$(child_of "$unshare")
  eventually "$condition" || fail "conclave $* does not work"
  kill -s "$signal" "$process"
  eventually has_ended "$process" || { kill -s KILL "$process"; fail "conclave $* ignores $signal"; }
  wait "$unshare" || status=$?
  [ "$status" = "$expected" ] || fail "conclave $* ended with $status after $signal, not $expected"
}

# `consume` runs until it is stopped, so a signal is a success. `produce` has not reached the end of
# its input.
check TERM 0 prints consume t
check INT 0 prints consume t --group g
check TERM 143 stores produce t
check INT 130 stores produce t
# This command waits for an answer from an address where nobody listens.
check TERM 143 handles_signals --bootstrap "$host:1" --timeout 60 topic list
