"""The workload and the checks of the script 'kubernetes'."""

import base64
import concurrent.futures
import glob
import json
import os
import pathlib
import random
import signal
import statistics
import subprocess
import sys
import threading
import time
import urllib.request

from kubeapi import Api, background, confirm_deletion, report, set_ready, start_nodes, until

PODS = '/api/v1/namespaces/default/pods'
SECRETS = '/api/v1/namespaces/default/secrets'
DEPLOYMENTS = '/apis/apps/v1/namespaces/default/deployments'
POD_KEYS = '/registry/pods/default/'
WINDOW = 30
api = Api()


def version(item):
    return int(item['metadata']['resourceVersion'])


class Pods:
    """Watches the pods, starts and stops them as a kubelet would, and keeps the history of their versions."""

    def __init__(self):
        self.lock = threading.Lock()
        self.history = []
        self.reached = version(api.get(PODS))
        self.kubelets = concurrent.futures.ThreadPoolExecutor(4)
        background(self.follow)

    def follow(self):
        started, stopped = set(), set()
        for kind, pod in api.watch(PODS, self.reached):
            with self.lock:
                assert version(pod) > self.reached or kind == 'BOOKMARK', f'{kind} at {version(pod)} after {self.reached}'
                self.reached = version(pod)
                if kind != 'BOOKMARK':
                    self.history.append((version(pod), pod['metadata']['name'], kind))
            if kind in ('BOOKMARK', 'DELETED'):
                continue
            uid = pod['metadata']['uid']
            if 'deletionTimestamp' in pod['metadata'] and uid not in stopped:
                stopped.add(uid)
                self.kubelets.submit(confirm_deletion, api, pod)
            elif pod['spec'].get('nodeName') and uid not in started:
                started.add(uid)
                self.kubelets.submit(set_ready, api, pod, True)

    def at(self, revision):
        """Returns the versions of the pods at a revision by their names, according to the watch."""
        until(120, f'the watch reaches {revision}', lambda: self.reached >= revision)
        pods = {}
        with self.lock:
            for changed, name, kind in self.history:
                if changed <= revision and kind == 'DELETED':
                    del pods[name]
                elif changed <= revision:
                    pods[name] = changed
        return pods


def listed(limit):
    """Returns the revision and the versions of a consistent list, which is read in pages if there is a limit."""
    pods, token = {}, ''
    while True:
        page = api.get(f'{PODS}?limit={limit}&continue={token}')
        pods.update((pod['metadata']['name'], version(pod)) for pod in page['items'])
        if not (token := page['metadata'].get('continue')):
            return version(page), pods


def stored(endpoints, revision):
    """Returns the versions of the pods' keys at a revision, from any store."""
    def text(key):
        return base64.b64encode(key.encode()).decode()
    body = json.dumps({'key': text(POD_KEYS), 'range_end': text(POD_KEYS[:-1] + '0'), 'revision': revision, 'keys_only': True})

    def read():
        try:
            with urllib.request.urlopen(f'http://{random.choice(endpoints)}/v3/kv/range', body.encode(), 20) as response:
                return [json.load(response).get('kvs', [])]
        except OSError:
            return None
    return {base64.b64decode(kv['key']).decode()[len(POD_KEYS):]: int(kv['mod_revision']) for kv in until(60, 'a range', read)[0]}


def compare_lists(pods, endpoints, counts):
    while True:
        seen = pods.reached
        revision, found = listed(random.choice([0, 500]))
        assert revision >= seen, f'a consistent list at {revision} after an event at {seen}'
        assert found == stored(endpoints, revision), f'the list at {revision} differs from the stored keys'
        assert found == pods.at(revision), f'the list at {revision} differs from the watch'
        counts['lists'] += 1
        time.sleep(4)


def write_secrets(counts):
    while True:
        name, data = f"large-{counts['secrets'] % 20}", {'value': base64.b64encode(random.randbytes(1_000_000)).decode()}
        if not api.try_call('PATCH', f'{SECRETS}/{name}', {'data': data}):
            api.try_call('POST', SECRETS, {'metadata': {'name': name}, 'data': data})
        assert api.get(f'{SECRETS}/{name}')['data'] == data, f'secret {name} differs'
        counts['secrets'] += 1
        time.sleep(2)


class Cluster:
    """Faults of the local Quorate cluster in a directory."""

    def __init__(self, directory):
        self.directory = directory

    def run(self, *arguments):
        subprocess.run([os.environ['QUORATE'], *arguments], check=True, stdout=subprocess.DEVNULL)

    def split(self):
        names = sorted(listed(0)[1])
        keys = [POD_KEYS + names[len(names) * part // 4] for part in range(1, 4)]
        self.run('region', 'split', '--wait', '/registry/leases/', '/registry/secrets/', *keys)
        report('split the pods into four regions')

    def restart(self, name, how):
        with open(f'{self.directory}/{name}.pid') as file:
            pid = int(file.read())
        os.kill(pid, how)
        until(90, f'{name} ends', lambda: not is_running(pid))
        self.run('cluster', 'start', '--dir', self.directory, '--timeout', '5m')
        report(f'{name} started again after {how.name}')


def process_fields(pid):
    with open(f'/proc/{pid}/stat') as file:
        return file.read().rpartition(') ')[2].split()


def is_running(pid):
    try:
        return process_fields(pid)[0] != 'Z'
    except OSError:
        return False


def available(count, generation):
    status = api.get(DEPLOYMENTS + '/web').get('status', {})
    return status.get('observedGeneration') == generation and all(
        status.get(name) == count for name in ('replicas', 'updatedReplicas', 'availableReplicas'))


def work(count, cluster, endpoints):
    pods, counts = Pods(), {'lists': 0, 'secrets': 0}
    background(compare_lists, pods, endpoints, counts)
    background(write_secrets, counts)

    def template(image):
        return {'metadata': {'labels': {'app': 'web'}}, 'spec': {'containers': [{'name': 'web', 'image': image}]}}
    began = time.monotonic()
    api.call('POST', DEPLOYMENTS, {'metadata': {'name': 'web'}, 'spec': {
        'replicas': count, 'selector': {'matchLabels': {'app': 'web'}}, 'template': template('web:1')}})
    until(600, 'a quarter of the pods exists', lambda: len(pods.at(pods.reached)) >= count // 4)
    cluster.split()
    cluster.restart('store-1', signal.SIGKILL)
    cluster.restart('pd-1', signal.SIGKILL)
    until(1200, 'the pods are available', lambda: available(count, 1))
    report(f'{count} pods available after {time.monotonic() - began:.0f} s')

    began = time.monotonic()
    api.call('PATCH', DEPLOYMENTS + '/web', {'spec': {'template': template('web:2')}})
    for name in ('pd-1', 'pd-2', 'pd-3', 'store-1', 'store-2', 'store-3'):
        cluster.restart(name, signal.SIGTERM)
    until(1800, 'the pods are replaced', lambda: available(count, 2) and len(pods.at(pods.reached)) == count)
    report(f'{count} pods replaced after {time.monotonic() - began:.0f} s')
    compared = counts['lists']
    until(180, 'a last list is compared', lambda: counts['lists'] > compared + 1)
    assert not any(node['spec'].get('taints') for node in api.get('/api/v1/nodes')['items']), 'a controller has missed the leases of nodes'
    for name in ('kube-controller-manager', 'kube-scheduler'):
        lease = api.get(f'/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/{name}')
        assert not lease['spec'].get('leaseTransitions'), f'{name} lost its leadership'
    report(f"{len(pods.history)} pod events, {counts['lists']} lists equal to the watch and the keys, {counts['secrets']} Secrets read back, "
           f'{api.server_errors} server errors')


def idle(seconds, pids):
    def processor_seconds():
        """Returns the time of all threads, and of the JVMs' compilers, which work for many minutes under a light load."""
        compilers = [task for pid in pids for task in glob.glob(f'/proc/{pid}/task/*') if 'Compiler' in pathlib.Path(task, 'comm').read_text()]
        return [sum(int(field) for task in tasks for field in process_fields(task)[11:13]) / os.sysconf('SC_CLK_TCK')
                for tasks in (pids, [task.removeprefix('/proc/') for task in compilers])]
    time.sleep(seconds)
    before = processor_seconds()
    time.sleep(WINDOW)
    share, compiling = (100 * (end - start) / WINDOW for start, end in zip(before, processor_seconds()))
    memory = sum(int(process_fields(pid)[21]) for pid in pids) * os.sysconf('SC_PAGE_SIZE') >> 20
    lists = []
    for _ in range(25):
        # A write elsewhere makes the API server wait for the progress of its watch.
        api.call('PATCH', '/api/v1/namespaces/default', {'metadata': {'labels': {'round': str(len(lists))}}})
        time.sleep(0.3)
        began = time.monotonic()
        api.get(PODS)
        lists.append(1000 * (time.monotonic() - began))
    report(f'{len(pids)} processes: {share:.1f} % of a core, {compiling:.1f} of them compilers; {memory} MiB; '
           f'consistent list: {statistics.median(lists):.1f} ms')


start_nodes(api, 20)
if sys.argv[1] == 'idle':
    idle(int(sys.argv[2]), sys.argv[3].split(','))
else:
    work(int(sys.argv[2]), Cluster(sys.argv[3]), sys.argv[4].split(','))
os._exit(0)
