"""A small client of Kubernetes' API, and nodes without kubelets. Uses only Python's standard library."""

import datetime
import http.client
import json
import os
import ssl
import sys
import threading
import time
import traceback

NODE_PATH = '/api/v1/nodes'

# Actions before a failure in the background ends the program.
before_exit = []


class ApiError(Exception):
    def __init__(self, status, text):
        super().__init__(f'{status}: {text[:300]}')
        self.status = status


class Api:
    """The API server that control-plane.sh has started. Thread-safe."""

    def __init__(self):
        self.port = int(os.environ['KUBE_PORT'])
        self.tls = ssl.create_default_context(cafile=os.environ['KUBE_CA'])
        self.headers = {'Authorization': 'Bearer ' + os.environ['KUBE_TOKEN']}
        self.local = threading.local()
        self.server_errors = 0

    def connect(self):
        return http.client.HTTPSConnection('127.0.0.1', self.port, context=self.tls, timeout=90)

    def call(self, method, path, body=None):
        """Repeats the request for two minutes while the server fails, as controllers do."""
        kind = 'application/strategic-merge-patch+json' if method == 'PATCH' else 'application/json'
        deadline = time.monotonic() + 120
        while True:
            try:
                if not hasattr(self.local, 'connection'):
                    self.local.connection = self.connect()
                self.local.connection.request(method, path, body and json.dumps(body), {**self.headers, 'Content-Type': kind})
                response = self.local.connection.getresponse()
                status, text = response.status, response.read().decode()
            except (OSError, http.client.HTTPException) as failure:
                del self.local.connection
                status, text = 599, str(failure)
            if status < 300:
                return json.loads(text)
            if (status < 500 and status != 429) or time.monotonic() > deadline:
                raise ApiError(status, text)
            self.server_errors += 500 <= status < 599
            time.sleep(0.2)

    def get(self, path):
        return self.call('GET', path)

    def try_call(self, method, path, body=None):
        """Ignores that the object is gone, exists already or has changed."""
        try:
            return self.call(method, path, body)
        except ApiError as error:
            if error.status not in (404, 409):
                raise

    def watch(self, path, version):
        """Yields the events after a resource version, forever. Fails if the server cannot continue without a gap."""
        while True:
            connection = self.connect()
            try:
                connection.request('GET', f'{path}?watch=1&allowWatchBookmarks=true&resourceVersion={version}', headers=self.headers)
                for line in connection.getresponse():
                    event = json.loads(line)
                    if event.get('type', 'ERROR') == 'ERROR':
                        raise ApiError(410, line.decode())
                    version = event['object']['metadata']['resourceVersion']
                    yield event['type'], event['object']
            except (OSError, http.client.HTTPException, json.JSONDecodeError):
                time.sleep(0.2)
            finally:
                connection.close()


def background(work, *arguments):
    """Runs the work on a thread. Its failure ends the program."""
    def run():
        try:
            work(*arguments)
        except Exception:
            traceback.print_exc()
            for action in before_exit:
                action()
            os._exit(1)
    threading.Thread(target=run, daemon=True).start()


def until(seconds, what, condition):
    """Returns the condition's first true result."""
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        if time.monotonic() > deadline:
            sys.exit(f'timed out after {seconds} s: {what}')
        time.sleep(0.5)
    return result


def report(text):
    print(time.strftime('%T'), text, flush=True)


def now(precision='seconds'):
    return datetime.datetime.now(datetime.timezone.utc).isoformat(timespec=precision).replace('+00:00', 'Z')


def start_nodes(api, count):
    """Registers nodes in three zones, and renews their leases every ten seconds as kubelets do."""
    names = [f'node-{i}' for i in range(count)]
    size = {'cpu': '64', 'memory': '512Gi', 'pods': '250'}
    leases = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases'
    for i, name in enumerate(names):
        labels = {'kubernetes.io/hostname': name, 'topology.kubernetes.io/zone': 'abc'[i % 3]}
        ready = {'type': 'Ready', 'status': 'True', 'lastHeartbeatTime': now(), 'lastTransitionTime': now()}
        api.try_call('POST', NODE_PATH, {
            'metadata': {'name': name, 'labels': labels}, 'status': {'capacity': size, 'allocatable': size, 'conditions': [ready]}})
        api.try_call('POST', leases, {
            'metadata': {'name': name}, 'spec': {'holderIdentity': name, 'leaseDurationSeconds': 40, 'renewTime': now('microseconds')}})

    def renew():
        while True:
            for name in names:
                api.call('PATCH', f'{leases}/{name}', {'spec': {'renewTime': now('microseconds')}})
                time.sleep(10 / count)
    background(renew)


def pod_path(pod):
    return f"/api/v1/namespaces/{pod['metadata']['namespace']}/pods/{pod['metadata']['name']}"


def set_ready(api, pod, ready):
    conditions = [{'type': 'Ready', 'status': str(ready), 'lastTransitionTime': now()}]
    api.try_call('PATCH', pod_path(pod) + '/status', {'status': {'phase': 'Running', 'conditions': conditions}})


def confirm_deletion(api, pod):
    api.try_call('DELETE', pod_path(pod), {'gracePeriodSeconds': 0, 'preconditions': {'uid': pod['metadata']['uid']}})
