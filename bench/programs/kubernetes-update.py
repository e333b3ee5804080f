"""The steps and the checks of the script 'kubernetes-update'."""

import http.server
import os
import pathlib
import shutil
import subprocess
import sys
import threading

from kubeapi import Api, report, until

work, old_chart, chart = sys.argv[1:]
OBJECTS = '/api/v1/namespaces/default'
NEEDED = (503, 'region 7 has no majority without it')
api = Api()
can_stop = (200, '')


class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        status, text = can_stop
        self.send_response(status)
        self.end_headers()
        self.wfile.write(text.encode())

    def log_message(self, *_):
        pass


def install(source, tag):
    subprocess.run(['helm', 'upgrade', '--install', 'db', source, '--set', f'servers=true,image.tag={tag}'], check=True, stdout=subprocess.DEVNULL)


def tags():
    return [pod['spec']['containers'][0]['image'][-1] for pod in api.get(OBJECTS + '/pods')['items']]


def set_ready(number, ready):
    condition = {'type': 'Ready', 'status': str(ready), 'lastTransitionTime': '2020-01-01T00:00:00Z'}
    api.call('PATCH', f'{OBJECTS}/pods/db-store-{number}/status', {'status': {'phase': 'Running', 'podIP': '127.0.0.1', 'conditions': [condition]}})


def start_updater():
    """Runs the script of the ConfigMap with a token of its service account."""
    account = pathlib.Path(work, 'account')
    account.mkdir()
    shutil.copy(os.environ['KUBE_CA'], account / 'ca.crt')
    (account / 'namespace').write_text('default')
    (account / 'token').write_text(api.call('POST', OBJECTS + '/serviceaccounts/db-updater/token', {'spec': {}})['status']['token'])
    (account / 'update.sh').write_text(api.get(OBJECTS + '/configmaps/db-updater')['data']['update.sh'])
    variables = {'SERVICE_ACCOUNT': str(account), 'KUBERNETES_SERVICE_HOST': '127.0.0.1', 'KUBERNETES_SERVICE_PORT': str(api.port)}
    return subprocess.Popen(['bash', account / 'update.sh', 'db-store'], env={**os.environ, **variables}, stdout=subprocess.PIPE, text=True)


def expect(line, pods):
    """The updater must print this line before it replaces any other pod."""
    while not (seen := updater.stdout.readline()).startswith(line):
        assert seen and not seen.startswith('replacing'), f'expected "{line}", but: {seen}'
    until(60, f'the pods have the tags {pods}', lambda: ''.join(tags()) == pods)
    report(seen.strip())


threading.Thread(target=http.server.HTTPServer(('127.0.0.1', 2382), Page).serve_forever, daemon=True).start()
install(old_chart, 1)
until(120, 'three pods exist', lambda: len(tags()) == 3)
for number in range(3):
    set_ready(number, number != 0)
install(chart, 2)
updater = start_updater()
try:
    expect('replacing pod db-store-0', '211')
    expect('pod db-store-2 waits for: db-store-0 (unready)', '211')
    can_stop = NEEDED
    set_ready(0, True)
    expect('pod db-store-2 must not stop', '211')
    can_stop = (200, '')
    expect('replacing pod db-store-2', '212')
    expect('pod db-store-1 waits for: db-store-2 (unready)', '212')
    set_ready(2, True)
    expect('replacing pod db-store-1', '222')
    install(chart, 3)
    expect('replacing pod db-store-1', '232')
finally:
    updater.terminate()
