# shellcheck shell=bash
# Limits the CPU time, the disk or the memory of processes, with cgroups v1 or v2. Needs root, and common.sh.
# The code for v2 follows the kernel's documentation, and has not been run.

cgroup_root=/sys/fs/cgroup
is_cgroup_v2() { [ -e "$cgroup_root/cgroup.controllers" ]; }

# cgroup_create cpu|disk|memory NAME: creates the parent of the limited groups, and sets $cgroup to its directory.
cgroup_create() {
  local controllers
  cgroup_resource=$1
  if is_cgroup_v2; then
    echo "${0##*/}: warning: the limits were tried only with cgroups v1, and this machine has v2. Check that they take effect" >&2
    # Without the controller of memory, the page cache would be written back outside the group.
    if [ "$1" = disk ]; then controllers='+io +memory'; else controllers=+$1; fi
    cgroup=$cgroup_root/$2
    echo "$controllers" >"$cgroup_root/cgroup.subtree_control" \
      || die "cannot enable the controllers $controllers in $cgroup_root: run as root, outside a container"
  else
    case $1 in
      cpu) cgroup=$cgroup_root/cpu/$2 ;;
      disk) cgroup=$cgroup_root/blkio/$2 ;;
      memory) cgroup=$cgroup_root/memory$(sed -n 's/^[0-9]*:memory://p' /proc/self/cgroup)/$2 ;;
    esac
  fi
  mkdir "$cgroup" || die "cannot create the control group $cgroup: run as root, outside a container"
  ! is_cgroup_v2 || echo "$controllers" >"$cgroup/cgroup.subtree_control"
}

# cgroup_add GROUP: creates a group without a limit.
cgroup_add() {
  mkdir "$cgroup/$1"
  # In v2, the threads of a process can be in different groups only if these are threaded.
  if is_cgroup_v2 && [ "$cgroup_resource" = cpu ]; then echo threaded >"$cgroup/$1/cgroup.type"; fi
}

# cgroup_enter GROUP PID: the JVM's compilers stay outside a limit of CPU time.
cgroup_enter() {
  local threads=tasks comm thread
  echo "$2" >"$cgroup/$1/cgroup.procs"
  [ "$cgroup_resource" = cpu ] || return 0
  ! is_cgroup_v2 || threads=cgroup.threads
  for comm in "/proc/$2"/task/*/comm; do
    thread=${comm%/comm}
    # The JVM ends idle compilers at any time.
    if grep -qs CompilerThre "$comm"; then echo "${thread##*/}" >"$cgroup/$threads" || true; fi
  done
}

# limit_cpu GROUP QUOTA PERIOD: in microseconds. A quota of 0 removes the limit. GROUP/cpu.stat counts the throttled periods.
limit_cpu() {
  if is_cgroup_v2; then
    echo "${2/#0/max} $3" >"$cgroup/$1/cpu.max"
  else
    echo "$3" >"$cgroup/$1/cpu.cfs_period_us"
    echo "${2/#0/-1}" >"$cgroup/$1/cpu.cfs_quota_us"
  fi
}

# limit_disk GROUP DEVICE BYTES: that may be written per second. 0 removes the limit.
limit_disk() {
  local number
  number=$(cat "/sys/block/${2#/dev/}/dev")
  if is_cgroup_v2; then
    echo "$number wbps=${3/#0/max}" >"$cgroup/$1/io.max"
  else
    echo "$number $3" >"$cgroup/$1/blkio.throttle.write_bps_device"
  fi
}

# limit_memory GROUP BYTES: including the page cache.
limit_memory() {
  if is_cgroup_v2; then echo "$2" >"$cgroup/$1/memory.max"; else echo "$2" >"$cgroup/$1/memory.limit_in_bytes"; fi
}
