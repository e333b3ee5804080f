"""The steps and the checks of the script 'kubernetes-chart'."""

import base64
import json
import pathlib
import secrets
import signal
import subprocess
import sys

import kubeapi
from kubeapi import Api, report, start_nodes, until
from kubelet import Kubelet

work, chart, servers = sys.argv[1:]
OBJECTS = '/api/v1/namespaces/quorate'
PD_SET, PD_PORT, PD_PODS = ('db-store', 2379, 0) if servers else ('db-pd', 2381, 3)
PDS = ','.join(f'{PD_SET}-{i}.{PD_SET}.quorate.svc.cluster.local:{PD_PORT}' for i in range(3))
AUTHORITY = [f'--pd={PDS}', '--cacert=ca.crt']
CONNECTION = [*AUTHORITY, '--cert=tls.crt', '--key=tls.key']
api = Api()


def prepare():
    start_nodes(api, 6)
    labels = {f'pod-security.kubernetes.io/{mode}': 'restricted' for mode in ('enforce', 'warn')}
    api.call('POST', '/api/v1/namespaces', {'metadata': {'name': 'quorate', 'labels': labels}})
    files = {name: base64.b64encode(pathlib.Path(name).read_bytes()).decode() for name in ('ca.crt', 'tls.crt', 'tls.key')}
    api.call('POST', OBJECTS + '/secrets', {'metadata': {'name': 'tls'}, 'data': files})
    api.call('POST', OBJECTS + '/secrets', {'metadata': {'name': 'key'}, 'stringData': {'key': secrets.token_hex(32)}})
    for i in range(7):
        api.call('POST', '/api/v1/persistentvolumes', {'metadata': {'name': f'disk-{i}'}, 'spec': {
            'capacity': {'storage': '100Gi'}, 'accessModes': ['ReadWriteOnce'], 'hostPath': {'path': f'{work}/disk-{i}'}}})


def install(stores):
    values = (f'store.replicas={stores},store.resources.limits.memory=1Gi,store.resources.requests.memory=1Gi,'
              'safeUpdates=false,tlsSecret=tls,clientCertificates=required,zones=true,splitKeys={g,p}') + (',clusterKeySecret=key' if servers else ',servers=false')
    done = subprocess.run(['helm', 'upgrade', '--install', 'db', chart, '-n', 'quorate', '--set', values], capture_output=True, text=True)
    assert done.returncode == 0 and 'PodSecurity' not in done.stderr, done.stderr
    until(300, f'{stores} stores are ready', lambda: len(pods()) == len(ready_pods()) == PD_PODS + stores)


def pods():
    return api.get(OBJECTS + '/pods')['items']


def ready_pods():
    return {pod['metadata']['name']: pod['metadata']['uid'] for pod in pods() if 'deletionTimestamp' not in pod['metadata']
            and any(one['type'] == 'Ready' and one['status'] == 'True' for one in pod['status'].get('conditions', []))}


def quorate(*arguments, connection=CONNECTION, check=True):
    done = subprocess.run([f'{work}/bin/quorate', *arguments, *connection], env=kubelet.environment, capture_output=True, text=True)
    assert done.returncode == 0 or not check, done.stdout + done.stderr
    return done


def stores():
    found = json.loads(quorate('store', 'list', '--json').stdout)
    return found['stores'] if isinstance(found, dict) else found


def replace(name, writer):
    """Deletes a pod, waits for its successor, and returns the longest put meanwhile."""
    def longest_put():
        print(file=writer.stdin, flush=True)
        return int(writer.stdout.readline())
    old = ready_pods()[name]
    longest_put()
    api.call('DELETE', f'{OBJECTS}/pods/{name}')
    until(180, f'{name} is replaced', lambda: ready_pods().get(name, old) != old)
    return longest_put()


def check():
    install(3)
    quorate('put', 'greeting', 'hello')
    assert quorate('get', 'greeting', connection=AUTHORITY, check=False).returncode != 0, 'a client without a certificate was served'
    assert sorted(store['labels']['zone'] for store in stores()) == ['a', 'b', 'c'], stores()
    report('installed: three zones, and clients need certificates')

    with subprocess.Popen([f'{work}/bin/quorate', 'bench', 'gaps', *CONNECTION], env=kubelet.environment, text=True,
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE) as writer:
        # Each pod is deleted as soon as the previous one is ready, so the majority depends on the probe.
        longest = {name: replace(name, writer) for name in sorted(ready_pods())}
    report(f'all pods replaced with new addresses; the longest puts in ms: {longest}')
    assert max(longest.values()) < 5000

    before = ready_pods()
    install(4)
    added = max(store['store'] for store in stores())
    quorate('store', 'drain', str(added), '--wait')
    install(3)
    install(4)
    assert before.items() <= ready_pods().items(), 'a change of store.replicas has replaced pods'
    assert sorted(store['state'] for store in stores()) == ['RETIRED'] + 4 * ['UP'], stores()
    assert 'hello' in quorate('get', 'greeting').stdout
    report('scaled to 4, 3 and 4 stores without a restart of other pods')


prepare()
kubelet = Kubelet(api, 'quorate', work)
kubeapi.before_exit.append(kubelet.close)
signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
try:
    check()
finally:
    kubelet.close()
