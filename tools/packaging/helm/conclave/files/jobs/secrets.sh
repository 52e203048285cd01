# Functions that copy the secret RELEASE-NAME to the directory NAME and back.
umask 077

# load_secret NAME: leaves the directory empty if the secret does not exist.
load_secret() {
  local key value
  mkdir -p "$1"
  get_object "$core/secrets/$RELEASE-$1" >"$1.json"
  jq --raw-output '.data // {} | to_entries[] | "\(.key) \(.value)"' "$1.json" |
    while read -r key value; do base64 -d <<<"$value" >"$1/$key"; done
}

has_secret() { [ -s "$1.json" ]; }

# store_secret NAME: fails if another job has created or changed the secret since load_secret.
store_secret() {
  local file
  for file in "$1"/*; do echo "${file##*/} $(base64 -w 0 "$file")"; done |
    jq --raw-input --null-input '[inputs | split(" ") | {(.[0]): .[1]}] | add' >data.json
  if has_secret "$1"; then
    jq '.data = input' "$1.json" data.json | replace_object "$core/secrets/$RELEASE-$1"
  else
    jq --arg name "$RELEASE-$1" '{metadata: {$name}, data: .}' data.json | create_object "$core/secrets"
  fi
}

load_secrets() {
  local name
  for name in controller-tls broker-tls console-tls admin authority; do load_secret "$name"; done
}
