# shellcheck shell=bash
# Functions for all scripts in bench. $QUORATE names another launcher than that of this checkout.

bench=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
quorate=${QUORATE:-$bench/../quorate}
name=$(basename "$0")
# A terminated script must not report success.
trap 'exit 143' TERM

die() { echo "$name: $*" >&2; exit 1; }

# Prints the comment at the top of the script.
usage() { sed -n '1d; /^#/!q; s/^# \{0,1\}//p' "$0"; }

# parse_options 'NAME…' ARGUMENT…: "--NAME VALUE" sets the variable NAME. Write NAME=VARIABLE for another variable, and NAME! for an option
# without a value, which sets it to 1.
parse_options() {
  local _known=$1 _option
  shift
  while (($#)); do
    case $1 in -h | --help) usage; exit 0 ;; esac
    for _option in $_known ''; do
      [ "$1" != "--${_option%%[=!]*}" ] || break
    done
    case $_option in
      '') echo "$name: unknown option $1: see --help" >&2; exit 2 ;;
      *!) _option=${_option%!}; printf -v "${_option#*=}" 1; shift ;;
      *)
        [ $# -ge 2 ] || { echo "$name: $1 needs a value" >&2; exit 2; }
        printf -v "${_option#*=}" %s "$2"
        shift 2 ;;
    esac
  done
}

# needs PROGRAM PACKAGE: exits if the program is not installed.
needs() { command -v "$1" >/dev/null || { echo "$name: $1 is missing: install $2" >&2; exit 2; }; }

# needs_etcd: puts the etcd and etcdctl that build/etcd selects first on the PATH. Exits if there is no etcd.
needs_etcd() {
  local directory
  directory=$("$bench/../build/etcd" path) || exit 2
  export PATH=$directory:$PATH
}

# needs_lab: lets the release that $QUORATE names run the soaks and experiments of this checkout, which is built if necessary.
needs_lab() {
  [ ! -d "$(dirname "$quorate")/lab" ] || return 0
  export QUORATE_LAB=${QUORATE_LAB:-$bench/..}
  [ -d "$QUORATE_LAB/lab/target/lib" ] || "$QUORATE_LAB/quorate" bench --help >/dev/null
}

# until_true SECONDS WHAT COMMAND…: runs the command twice per second until it succeeds.
until_true() {
  local seconds=$1 what=$2 i
  shift 2
  for ((i = 0; i < 2 * seconds; i++)); do
    if "$@"; then return; fi
    sleep 0.5
  done
  die "timed out after $seconds s: $what"
}

# launcher_in DIRECTORY: prints the launcher of the built checkout or unpacked tarball that --old names.
launcher_in() {
  local launcher
  for launcher in "$1/quorate" "$1/bin/quorate"; do
    [[ -z $1 || ! -f $launcher || ! -x $launcher ]] || { echo "$launcher"; return; }
  done
  echo "$name: --old must name a built checkout or an unpacked tarball of Quorate" >&2
  exit 2
}

# class_path DIRECTORY: prints the class path of the build whose launcher is in the directory.
class_path() {
  if [ -d "$1/cli/target/lib" ]; then echo "$1/cli/target/lib/*"; else echo "$(dirname "$1")/lib/*"; fi
}

# cluster_pids DIRECTORY: prints the process ids of a cluster, separated by commas.
cluster_pids() { cat "$1"/*.pid | paste -sd,; }

# metric PORT NAME: prints the sum of a metric over its labels, as a whole number.
metric() { curl -s "127.0.0.1:$1/metrics" | awk -v name="$2" '$1 ~ "^" name "([{]|$)" { sum += $NF } END { printf "%.0f\n", sum }'; }

# stop_cluster DIRECTORY: stops the cluster if there is one. Never fails, so that a trap continues.
stop_cluster() { "$quorate" cluster stop --dir "$1" >/dev/null 2>&1 || true; }

# shared_mib PID,…: prints the memory of the processes in MiB, with shared pages counted once.
shared_mib() {
  local pid
  for pid in ${1//,/ }; do cat "/proc/$pid/smaps_rollup" || exit; done | awk '$1 == "Pss:" { sum += $2 } END { printf "%.0f\n", sum / 1024 }'
}

# cpu_ms PID,…: prints the processor time of the processes in milliseconds.
cpu_ms() {
  local pid
  for pid in ${1//,/ }; do cat "/proc/$pid/stat" || exit; done \
    | awk -v tick="$(getconf CLK_TCK)" '{ sub(/.*\) /, ""); sum += $12 + $13 } END { printf "%.0f\n", sum * 1000 / tick }'
}

# compiler_ms PID,…: prints the part of it that the compiler threads of the JVMs have taken.
compiler_ms() {
  local pid
  # Threads may end meanwhile.
  for pid in ${1//,/ }; do cat "/proc/$pid"/task/*/stat 2>/dev/null || true; done \
    | awk -v tick="$(getconf CLK_TCK)" '/\(C[12] Compiler/ { sub(/.*\) /, ""); sum += $12 + $13 } END { printf "%.0f\n", sum * 1000 / tick }'
}

# start_ycsb PATH OPTION…: starts a client with options of "quorate bench ycsb". It runs the windows that request_window names, and is
# idle in between. Its files begin with PATH. By PATH, ycsb_pids has the process; the other arrays have the descriptors of its pipes.
start_ycsb() {
  local descriptor
  declare -gA ycsb_pids ycsb_requests ycsb_results
  mkfifo "$1.requests" "$1.results"
  "$quorate" bench ycsb run "${@:2}" --db-jvm-option=-Xmx1g --raw --operations 0 -p status.interval=1000000 \
    -p workload=io.quorate.lab.ycsb.WindowedWorkload \
    -p "windows.requests=$1.requests" -p "windows.results=$1.results" >"$1.log" 2>&1 &
  # shellcheck disable=SC2034 # the scripts that source this file read it
  ycsb_pids[$1]=$!
  exec {descriptor}<>"$1.requests"
  ycsb_requests[$1]=$descriptor
  exec {descriptor}<>"$1.results"
  ycsb_results[$1]=$descriptor
}

# request_window PATH WARMUP SECONDS WORKLOAD PROPERTY…
request_window() { echo "${*:2}" >&"${ycsb_requests[$1]}"; }

# await_window PATH SECONDS: prints the operations per second, and the p99 of reads and of writes, separated by bars; or "failed" three times.
await_window() {
  local row
  read -r -t $(($2 + 120)) -u "${ycsb_results[$1]}" row || die "the client ${1##*/} gave no result: $(tail -8 "$1.log")"
  [[ $row != failed* ]] || tail -8 "$1.log" >&2
  echo "$row"
}
