# shellcheck shell=bash
# Functions for scripts that run an unchanged third-party program with a Quorate cluster.
# With NAMESPACE=NAME the program uses the port of a new namespace. With CLUSTER=DIR it uses that running cluster.

home=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")" && pwd)
# shellcheck source=bench/common.sh
source "$home/../common.sh"
base_port=${QUORATE_BASE_PORT:-26379}
work=

endpoints=127.0.0.1:$base_port,127.0.0.1:$((base_port + 10)),127.0.0.1:$((base_port + 20))

# Creates a temporary directory, which is deleted at the end.
make_work() {
  work=$(mktemp -d "${TMPDIR:-/tmp}/quorate-$name.XXXXXX")
  chmod 755 "$work"
  trap finish EXIT
}

# begin NAME KEY,… [OPTION…]: creates a temporary directory and a cluster of three stores with these split keys. Deletes both at the end.
begin() {
  name=$1
  make_work
  if [ -n "${CLUSTER:-}" ]; then
    ln -s "$CLUSTER" "$work/cluster"
  else
    "$quorate" cluster start --dir "$work/cluster" --base-port "$base_port" ${2:+--split-keys "$2"} "${@:3}" >&2
  fi
  export QUORATE_PD=127.0.0.1:$((base_port + 2))
  [ ! -e "$work/cluster/pd-3.pid" ] || QUORATE_PD+=,127.0.0.1:$((base_port + 12)),127.0.0.1:$((base_port + 22))
  [ ! -e "$work/cluster/server-1.pid" ] || QUORATE_PD=$endpoints
  [ -z "${NAMESPACE:-}" ] || enter_namespace "$2"
}

# enter_namespace KEY,…: creates $NAMESPACE with these split keys, and selects it.
enter_namespace() {
  endpoints=127.0.0.1:$((base_port + 100))
  "$quorate" namespace create "$NAMESPACE" --port "${endpoints#*:}" >&2
  export QUORATE_NAMESPACE=$NAMESPACE
  "$quorate" range '' --prefix >&2 # waits for its region
  # shellcheck disable=SC2086 # the value is a list of words
  [ -z "$1" ] || "$quorate" region split --wait ${1//,/ } >&2
}

# Stops the program. Scripts redefine it if necessary.
stop_program() { :; }

finish() {
  local code=${1:-$?}
  stop_program || true
  [[ -L $work/cluster || ! -f $work/cluster/cluster.properties ]] || stop_cluster "$work/cluster"
  if [ "$code" = 0 ]; then
    echo "$name: works"
    rm -rf "$work"
  else
    echo "$name: FAILED, exit=$code; its files are in $work" >&2
  fi
  exit "$code"
}
