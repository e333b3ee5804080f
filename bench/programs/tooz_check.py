"""Uses locks and groups of tooz, with each member at another endpoint. Argument: up to three endpoints, separated by commas."""
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import etcd3gw
from tooz import coordination

# Debian 12 pairs tooz with an etcd3gw whose factory lacks an argument of the class.
etcd3gw.client = etcd3gw.Etcd3Client

TTL_SECONDS = 5


def connect(member, endpoint, heartbeats=True):
    url = f"etcd3+http://{endpoint}?api_version=v3&lock_timeout={TTL_SECONDS}&membership_timeout={TTL_SECONDS}"
    coordinator = coordination.get_coordinator(url, member)
    coordinator.start(start_heart=heartbeats)
    return coordinator


def check_exclusion(members):
    total = [0]

    def count(member):
        lock = member.get_lock(b"counter")
        for _ in range(10):
            with lock:
                seen = total[0]
                time.sleep(0.01)  # lets a second holder lose an update
                total[0] = seen + 1

    with ThreadPoolExecutor() as threads:
        list(threads.map(count, members))
    assert total[0] == 10 * len(members), total
    print("tooz: a lock has one holder")


def check_group(a, b, c):
    a.create_group(b"workers").get()
    for member in (a, b, c):
        member.join_group(b"workers", {"cores": 2}).get()
    assert c.get_members(b"workers").get() == {b"a", b"b", b"c"}
    b.update_capabilities(b"workers", {"cores": 4}).get()
    assert a.get_member_capabilities(b"workers", b"b").get() == {"cores": 4}
    c.leave_group(b"workers").get()
    assert a.get_members(b"workers").get() == {b"a", b"b"}
    print("tooz: members join and leave a group")


def check_expiry(a, b, silent):
    assert b.get_lock(b"kept").acquire(blocking=False)
    silent.join_group(b"workers").get()
    assert silent.get_lock(b"lost").acquire(blocking=False)
    assert a.get_lock(b"lost").acquire(blocking=6 * TTL_SECONDS)
    assert not a.get_lock(b"kept").acquire(blocking=False)
    assert a.get_members(b"workers").get() == {b"a", b"b"}
    print("tooz: only a member without heartbeats loses its lock and its place in the group")


def main():
    endpoints = (sys.argv[1].split(",") * 3)[:3]
    members = [connect(name, endpoint) for name, endpoint in zip((b"a", b"b", b"c"), endpoints)]
    try:
        check_exclusion(members)
        check_group(*members)
        check_expiry(members[0], members[1], connect(b"d", endpoints[2], heartbeats=False))
    finally:
        for member in members:
            member.stop()


main()
