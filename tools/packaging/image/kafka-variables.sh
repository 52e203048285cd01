# Translates the KAFKA_* variables of Kafka's images for the development cluster. conclave-entrypoint
# reads this file. The messages never show a value, because it may be a password.

# The values of the variables, by the name of Kafka's setting.
declare -A kafka=()

# Bitnami's image has the prefix KAFKA_CFG_.
read_kafka_variables() {
  local variable key
  for variable in "${!KAFKA_@}"; do
    key=${variable#KAFKA_}
    key=${key#CFG_}
    key=${key,,}
    if [ -n "$key" ] && [ -n "${!variable}" ]; then kafka[${key//_/.}]=${!variable}; fi
  done
}

# set_for_broker KEY VALUE: a CONCLAVE_SET_* variable has priority.
set_for_broker() {
  local variable=CONCLAVE_SET_${1//./_}
  variable=${variable^^}
  export "$variable=${!variable:-$2}"
}

# An open broker must not take the place of one that was meant to check its clients.
refuse_security() {
  message "$1, but the cluster for development has no TLS, no logins and no ACLs. Remove that from the" \
    "KAFKA_* variables, or run a secured cluster with compose.yaml."
  exit 1
}

# entry_of KEY NAME: prints what follows "NAME:" or "NAME://" in the list of a setting.
entry_of() {
  local entry list=${kafka[$1]:-}
  list=${list//[[:space:]]/}
  for entry in ${list//,/ }; do
    if [[ ${entry^^} == "$2":* ]]; then
      entry=${entry#*:}
      echo "${entry#//}"
    fi
  done
}

check_protocol_of_listener() {
  local protocol
  protocol=$(entry_of listener.security.protocol.map "$1")
  protocol=${protocol:-$1}
  case ${protocol^^} in SSL | SASL_*) refuse_security "the listener $1 uses $protocol" ;; esac
}

# Prints the address at which the broker listens for NAME://HOST:PORT of Kafka. As in Confluent's
# image, advertised listeners alone give only the ports.
listening_address() {
  local address=${1#*://}
  if [ -z "${kafka[listeners]:-}" ] || [[ $address == :* ]]; then address=0.0.0.0:${address##*:}; fi
  echo "$address"
}

# The first listener becomes kafka.listener, and the others become further listeners.
translate_listeners() {
  local all=${kafka[listeners]:-${kafka[advertised.listeners]:-}} controllers=${kafka[controller.listener.names]:-CONTROLLER}
  local entry name address advertised count=0 further="" further_advertised=""
  local both=$all,${kafka[advertised.listeners]:-}
  for entry in ${both//,/ }; do
    [[ $entry != ?*://*:* ]] || continue
    message "each entry of KAFKA_LISTENERS and KAFKA_ADVERTISED_LISTENERS must have the form NAME://HOST:PORT"
    exit 1
  done
  for entry in ${all//,/ }; do
    name=${entry%%:*}
    name=${name^^}
    [[ ,${controllers^^}, != *,"$name",* ]] || continue
    check_protocol_of_listener "$name"
    address=$(listening_address "$entry")
    advertised=$(entry_of advertised.listeners "$name")
    advertised=${advertised:-${address#0.0.0.0}}
    [[ $advertised != :* ]] || advertised=$HOSTNAME$advertised
    if ((count++ == 0)); then
      set_for_broker kafka.listener "$address"
      set_for_broker kafka.advertised.listener "$advertised"
    else
      further+=",kafka-$count=kafka://$address"
      further_advertised+=",kafka-$count=$advertised"
    fi
  done
  [ -n "$further" ] || return 0
  set_for_broker listeners "${further#,}"
  set_for_broker advertised.listeners "${further_advertised#,}"
}

# convert_unit KEY UNIT: replaces a setting such as log.roll.hours by log.roll.ms, unless that is set.
convert_unit() {
  local value=${kafka[$1]:-} target=${1%.*}.ms
  [ -n "$value" ] || return 0
  [ "$value" = -1 ] || value+=$2
  kafka[$target]=${kafka[$target]:-$value}
  unset "kafka[$1]"
}

# Exports the settings of the broker, and leaves all other settings in `kafka`.
export_kafka_settings() {
  local key known
  read_kafka_variables
  [ ${#kafka[@]} -gt 0 ] || return 0
  [ -z "${kafka[authorizer.class.name]:-}" ] || refuse_security "authorizer.class.name asks for ACLs"
  translate_listeners
  convert_unit log.retention.minutes m
  convert_unit log.retention.hours h
  convert_unit log.roll.hours h
  # The last line of the help lists the optional settings.
  known=$(conclave-broker --help | awk 'NF { last = $0 } END { print last }')
  for key in "${!kafka[@]}"; do
    case $key in
      listeners | advertised.listeners | listener.security.protocol.map | controller.listener.names) ;;
      node.id | broker.id) set_for_broker broker.id "${kafka[$key]}" ;;
      broker.rack) set_for_broker rack "${kafka[$key]}" ;;
      *)
        [[ "$known " == *" $key "* ]] || continue
        set_for_broker "$key" "${kafka[$key]}"
        ;;
    esac
    unset "kafka[$key]"
  done
}

# Stores the settings of the cluster, such as the defaults for topics, and reports the remaining
# ones. The controller must be ready. As in Kafka, a value that the user sets at run time has priority,
# and a removed variable has no effect. So the file $1 remembers what the variables have set.
store_kafka_settings() {
  local config=(conclave --bootstrap 127.0.0.1:7300 config) key settings stored=() ignored=() removed=()
  local -A own=()
  # shellcheck disable=SC1090
  [ ! -f "$1" ] || . "$1"
  [ ${#kafka[@]} -gt 0 ] || [ ${#own[@]} -gt 0 ] || return 0
  settings=$("${config[@]}" list --output json) || return
  for key in "${!own[@]}"; do
    [ -n "${kafka[$key]+given}" ] || [ "$(stored_value "$key" "$settings")" != "${own[$key]}" ] || removed+=("$key")
  done
  for key in "${!kafka[@]}"; do
    case $(stored_value "$key" "$settings") in
      "") ignored+=("$key") ;;
      "[]" | "${own[$key]-}") stored+=("$key=${kafka[$key]}") ;;
      *) message "$key keeps its stored value. The variable applies after 'conclave config unset $key' and a restart." ;;
    esac
  done
  [ ${#ignored[@]} = 0 ] || message "Conclave ignores these settings of the KAFKA_* variables: ${ignored[*]}"
  # As in Kafka, a shorter retention also applies to the topics that exist.
  [ ${#removed[@]} = 0 ] || "${config[@]}" unset --allow-deletion "${removed[@]}" >&2 || return
  [ ${#stored[@]} = 0 ] || "${config[@]}" set --allow-deletion "${stored[@]}" >&2 || return
  settings=$("${config[@]}" list --output json) || return
  own=()
  for key in "${stored[@]%%=*}"; do own[$key]=$(stored_value "$key" "$settings"); done
  declare -p own >"$1.new" && mv "$1.new" "$1"
}

# Prints the value that the cluster stores for the key $1, as a JSON array with one or no element. Prints
# nothing if the key cannot be set at run time. $2 is the list of all settings.
stored_value() {
  jq --compact-output --arg key "$1" '.settings[] | select(.key == $key and (.needs_restart | not))
    | [.values[] | select(.origin == "cluster").value]' <<<"$2"
}
