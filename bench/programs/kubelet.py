"""Runs the pods of one namespace as local processes, with their arguments, variables, volumes and readiness probes."""

import base64
import itertools
import os
import pathlib
import re
import subprocess
import sys
import threading
import time
import urllib.request

from kubeapi import background, confirm_deletion, set_ready


class Kubelet:
    def __init__(self, api, namespace, work):
        self.api, self.namespace, self.work = api, namespace, pathlib.Path(work)
        self.objects = f'/api/v1/namespaces/{namespace}'
        self.hosts = self.work / 'hosts'
        self.lock = threading.Lock()
        self.addresses, self.processes, self.deleted = {}, {}, {}
        self.numbers = itertools.count(2)
        self.closed = False
        (self.work / 'bin').mkdir()
        (self.work / 'bin/quorate').symlink_to(os.path.abspath(os.environ['QUORATE']))
        self.publish('localhost', '127.0.0.1')
        self.environment = {**os.environ, 'PATH': f"{self.work}/bin:{os.environ['PATH']}",
                            'QUORATE_JAVA_OPTS': f'-Djdk.net.hosts.file={self.hosts} -XX:TieredStopAtLevel=1'}
        background(self.follow)

    def publish(self, name, address):
        """Replaces the cluster's name service."""
        with self.lock:
            self.addresses[name] = address
            draft = self.hosts.with_suffix('.new')
            draft.write_text(''.join(f'{address} {name}\n' for name, address in self.addresses.items() if address))
            draft.replace(self.hosts)

    def follow(self):
        for kind, pod in self.api.watch(self.objects + '/pods', 0):
            if kind == 'BOOKMARK' or not pod['spec'].get('nodeName'):
                continue
            uid = pod['metadata']['uid']
            if uid not in self.deleted:
                self.deleted[uid] = threading.Event()
                background(self.run, pod, self.deleted[uid])
            if 'deletionTimestamp' in pod['metadata']:
                self.deleted[uid].set()

    def variable(self, pod, source):
        if 'configMapKeyRef' in source:
            reference = source['configMapKeyRef']
            return self.api.get(f"{self.objects}/configmaps/{reference['name']}")['data'][reference['key']]
        path = source['fieldRef']['fieldPath']
        if label := re.fullmatch(r"metadata.labels\['(.*)'\]", path):
            return pod['metadata']['labels'].get(label[1], '')
        part, field = path.split('.')
        return pod[part][field]

    def volume(self, volume):
        """Returns the directory of a volume."""
        if 'persistentVolumeClaim' in volume:
            directory = self.work / volume['persistentVolumeClaim']['claimName']
            directory.mkdir(exist_ok=True)
            return directory
        directory = self.work / f"{volume['name']}-{next(self.numbers)}"
        directory.mkdir()
        if 'secret' in volume:
            for name, content in self.api.get(f"{self.objects}/secrets/{volume['secret']['secretName']}")['data'].items():
                (directory / name).write_bytes(base64.b64decode(content))
        return directory

    def start(self, pod, address):
        container, = pod['spec']['containers']
        variables = {one['name']: self.variable(pod, one['valueFrom']) for one in container['env']}
        volumes = {volume['name']: self.volume(volume) for volume in pod['spec']['volumes']}

        def local(word):
            word = re.sub(r'\$\((\w+)\)', lambda match: variables[match[1]], word).replace('0.0.0.0', address)
            for mount in container['volumeMounts']:
                if f"={mount['mountPath']}/" in word + '/':
                    return word.replace(mount['mountPath'], str(volumes[mount['name']]), 1)
            return word
        memory = f"--memory={container['resources']['limits']['memory']}B"
        with self.lock, open(self.work / f"{pod['metadata']['name']}.log", 'ab') as log:
            if self.closed:
                sys.exit()
            self.processes[pod['metadata']['name']] = process = subprocess.Popen(
                [*container.get('command', ['quorate']), *map(local, container['args']), memory],
                env={**self.environment, **variables}, stdout=log, stderr=log)
        return process

    def run(self, pod, deleted):
        address, spec = f'127.77.0.{next(self.numbers)}', pod['spec']
        name = f"{spec['hostname']}.{spec['subdomain']}.{self.namespace}.svc.cluster.local"
        probe = spec['containers'][0]['readinessProbe']['httpGet']
        port, = (port['containerPort'] for port in spec['containers'][0]['ports'] if port['name'] == probe['port'])
        self.publish(name, address)
        process, ready = self.start(pod, address), None
        while not deleted.wait(1):
            if process.poll() is not None and not self.closed:
                print(f"{pod['metadata']['name']} ended with {process.returncode}, and starts again", flush=True)
                time.sleep(5)
                process = self.start(pod, address)
            passes = responds(f"http://{address}:{port}{probe['path']}")
            if passes != ready:
                set_ready(self.api, pod, ready := passes)
        process.terminate()
        process.wait(spec['terminationGracePeriodSeconds'])
        self.publish(name, None)
        confirm_deletion(self.api, pod)

    def close(self):
        with self.lock:
            self.closed = True
            for process in self.processes.values():
                process.kill()
                process.wait()


def responds(url):
    try:
        with urllib.request.urlopen(url, timeout=3):
            return True
    except OSError:
        return False
