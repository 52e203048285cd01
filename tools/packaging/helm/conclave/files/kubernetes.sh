# Functions that call the API of Kubernetes with the service account of the pod.
set -euo pipefail
shopt -s inherit_errexit nullglob
# The first process of a container ignores a signal for which it has no handler.
trap 'exit 143' TERM

core=api/v1/namespaces/$NAMESPACE
apps=apis/apps/v1/namespaces/$NAMESPACE

fail() { echo "$*" >&2; exit 1; }

# call_api METHOD PATH [OPTION...]: prints the answer. A GET of a missing object prints nothing.
call_api() {
  local account=/var/run/secrets/kubernetes.io/serviceaccount answer
  answer=$(curl --silent --show-error --max-time 60 --cacert "$account/ca.crt" --write-out '%{http_code}' \
    --header @<(echo "Authorization: Bearer $(<"$account/token")") --request "$1" "${@:3}" \
    "https://$KUBERNETES_SERVICE_HOST:$KUBERNETES_SERVICE_PORT/$2") ||
    fail "The API of Kubernetes has not answered $1 $2. Check that this pod may reach it."
  case $1:${answer: -3} in
    *:2??) echo "${answer::-3}" ;;
    GET:404) ;;
    *) fail "Kubernetes has refused $1 $2: ${answer::-3}" ;;
  esac
}

# Assign the result to a variable. Inside a condition, an error would look like a missing object.
get_object() { call_api GET "$1"; }

# These functions read JSON from stdin. Kubernetes refuses to create an object that exists, and to
# replace one that has changed since it was read.
create_object() { call_api POST "$1" --json @- >/dev/null; }
replace_object() { call_api PUT "$1" --json @- >/dev/null; }
patch_object() { call_api PATCH "$1" --header 'Content-Type: application/merge-patch+json' --data-binary @- >/dev/null; }
