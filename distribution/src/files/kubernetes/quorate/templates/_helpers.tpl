{{- define "quorate.name" -}}
{{- printf "%s" .Release.Name | trunc 50 | trimSuffix "-" -}}
{{- end }}

{{- define "quorate.labels" -}}
app.kubernetes.io/name: quorate
app.kubernetes.io/instance: {{ .root.Release.Name }}
app.kubernetes.io/component: {{ .component }}
{{- end }}

{{/* not empty if the pods of the stores run servers. An upgrade keeps the form that the workload or the volumes show */}}
{{- define "quorate.servers" -}}
{{- $name := include "quorate.name" . -}}
{{- $given := kindIs "bool" .Values.servers -}}
{{- $live := dict -}}
{{- if .Release.IsUpgrade }}{{ $live = lookup "apps/v1" "StatefulSet" .Release.Namespace (print $name "-store") }}{{ end -}}
{{- if $live -}}
{{- $runs := eq (first (first $live.spec.template.spec.containers).args) "server" -}}
{{- if and $given (ne $runs .Values.servers) }}{{ fail (printf "this installation has servers=%v, which an upgrade cannot change: remove the value" $runs) }}{{ end -}}
{{- if $runs }}true{{ end -}}
{{- else if $given -}}
{{- if .Values.servers }}true{{ end -}}
{{- else if not .Release.IsUpgrade -}}
true
{{- else if not (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-pd-0" $name)) -}}
{{- if not (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-store-0" $name)) }}{{ fail "the form of this installation cannot be read from Kubernetes: set servers to true or false" }}{{ end -}}
true
{{- end -}}
{{- end }}

{{/* not empty if the updater replaces the pods. A smaller cluster survives no stop, so it would wait for ever */}}
{{- define "quorate.safeUpdates" -}}
{{- if and .Values.safeUpdates (ge (int .Values.store.replicas) 3) (or (not (include "quorate.servers" $)) (ge (int .Values.pd.replicas) 3)) }}true{{ end -}}
{{- end }}

{{/* not empty if the StatefulSet .set exists, and Kubernetes updates its pods. Only an upgrade asks the cluster */}}
{{- define "quorate.rolls" -}}
{{- if .root.Release.IsUpgrade -}}
{{- $live := lookup "apps/v1" "StatefulSet" .root.Release.Namespace .set -}}
{{- if eq (dig "spec" "updateStrategy" "type" "" $live) "RollingUpdate" }}true{{ end -}}
{{- end -}}
{{- end }}

{{/* Server-side apply cannot change RollingUpdate to OnDelete. The partition holds such a set until the updater has changed it. */}}
{{- define "quorate.updateStrategy" -}}
{{- if not (include "quorate.safeUpdates" .root) -}}
{type: RollingUpdate, rollingUpdate: {partition: 0}}
{{- else if include "quorate.rolls" . -}}
{type: RollingUpdate, rollingUpdate: {partition: 1000000}}
{{- else -}}
{type: OnDelete, rollingUpdate: null}
{{- end -}}
{{- end }}

{{/* host:port of every placement driver, with its id before it if .ids */}}
{{- define "quorate.pds" -}}
{{- $name := include "quorate.name" .root -}}
{{- $list := list -}}
{{- range $i := until (int .root.Values.pd.replicas) -}}
{{- $host := printf "%s-pd-%d.%s-pd.%s.svc.%s:2381" $name $i $name $.root.Release.Namespace $.root.Values.clusterDomain -}}
{{- $list = append $list (ternary (printf "%d@%s" (add $i 1) $host) $host $.ids) -}}
{{- end -}}
{{- join "," $list -}}
{{- end }}

{{/* options of the processes with a placement driver */}}
{{- define "quorate.placement" -}}
{{- if .Values.zones }}
- --location-labels=zone,host
{{- end }}
{{- with .Values.splitKeys }}
- --split-keys={{ join "," . }}
{{- end }}
{{- end }}

{{/* command and addresses of a server */}}
{{- define "quorate.server" -}}
{{- if lt (int .Values.store.replicas) (int .Values.pd.replicas) }}
{{- fail "with servers, store.replicas must be at least pd.replicas" }}
{{- end }}
{{- if and (ne .Values.clientCertificates "none") (not .Values.clusterKeySecret) }}
{{- fail "with servers, clientCertificates needs clusterKeySecret: otherwise a client's certificate could join the cluster" }}
{{- end }}
{{- $set := printf "%s-store" (include "quorate.name" .) -}}
{{- $domain := printf "%s.%s.svc.%s" $set .Release.Namespace .Values.clusterDomain -}}
{{- $scheme := ternary "http" "https" (empty .Values.tlsSecret) -}}
{{- $members := list -}}
{{- range $i := until (int .Values.pd.replicas) -}}
{{- $members = append $members (printf "%s-%d=%s://%s-%d.%s:2380" $set $i $scheme $set $i $domain) -}}
{{- end }}
- server
- run
- --name=$(POD_NAME)
- --initial-cluster={{ join "," $members }}
- --listen-client-urls={{ $scheme }}://0.0.0.0:2379
- --advertise-client-urls={{ $scheme }}://$(POD_NAME).{{ $domain }}:2379
- --listen-peer-urls={{ $scheme }}://0.0.0.0:2380
- --initial-advertise-peer-urls={{ $scheme }}://$(POD_NAME).{{ $domain }}:2380
- --metrics-listen=0.0.0.0:2382
- --data-dir=/var/lib/quorate
- --shutdown-timeout={{ .Values.store.shutdownTimeoutSeconds }}s
{{- with .Values.restore }}
{{- if .name }}
{{- /* A number must stay the same name, whether it comes from --set or from a file. YAML keeps no digits of a fraction or of a long number: 2027.1 equals 2027.10. */}}
{{- if and (kindIs "float64" .name) (or (ne .name (floor .name)) (ge .name 9007199254740992.0)) }}
{{- fail (printf "restore.name is the number %v, which may differ from what you wrote: put the name of a new restore in quotes, and remove that of a finished one" .name) }}
{{- end }}
- {{ printf "--restore=%v" (ternary (int64 .name) .name (kindIs "float64" .name)) | quote }}
{{- if .lostServers }}
- --restore-without={{ join "," .lostServers }}
{{- end }}
{{- end }}
{{- end }}
{{- include "quorate.placement" . }}
{{- with .Values.pd.extraArgs }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* options of both kinds of processes */}}
{{- define "quorate.security" -}}
{{- if .Values.clusterKeySecret }}
- --cluster-key=/etc/quorate/cluster-key/key
{{- end }}
{{- if .Values.tlsSecret }}
- --cert-file=/etc/quorate/tls/tls.crt
- --key-file=/etc/quorate/tls/tls.key
- --peer-trusted-ca-file=/etc/quorate/tls/ca.crt
{{- /* All pods have the same certificate, and DNS may not know a new pod yet. */}}
- --peer-skip-client-san-verification=true
{{- end }}
{{- if not (has .Values.clientCertificates (list "none" "required" "user")) }}
{{- fail "clientCertificates must be none, required or user" }}
{{- end }}
{{- if ne .Values.clientCertificates "none" }}
{{- if not .Values.tlsSecret }}
{{- fail "clientCertificates needs tlsSecret" }}
{{- end }}
- --trusted-ca-file=/etc/quorate/tls/ca.crt
{{- end }}
{{- if eq .Values.clientCertificates "user" }}
- --client-cert-auth
{{- end }}
{{- end }}

{{- define "quorate.pod" -}}
{{- with .root.Values.imagePullSecrets }}
imagePullSecrets: {{- toYaml . | nindent 2 }}
{{- end }}
automountServiceAccountToken: false
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- with .values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
affinity:
  podAntiAffinity:
    {{- if eq .root.Values.antiAffinity "required" }}
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector:
          matchLabels: {{- include "quorate.labels" . | nindent 12 }}
    {{- else }}
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels: {{- include "quorate.labels" . | nindent 14 }}
    {{- end }}
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels: {{- include "quorate.labels" . | nindent 8 }}
volumes:
  - {name: tmp, emptyDir: {}}
  {{- if .root.Values.clusterKeySecret }}
  - {name: cluster-key, secret: {secretName: {{ .root.Values.clusterKeySecret | quote }}, defaultMode: 0440}}
  {{- end }}
  {{- if .root.Values.tlsSecret }}
  - {name: tls, secret: {secretName: {{ .root.Values.tlsSecret | quote }}, defaultMode: 0440}}
  {{- end }}
{{- end }}

{{- define "quorate.container" -}}
image: "{{ .root.Values.image.repository }}:{{ .root.Values.image.tag }}"
imagePullPolicy: {{ .root.Values.image.pullPolicy }}
securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
env:
  - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
  {{- if eq .component "pd" }}
  # Not in the pod's template, whose change would restart all placement drivers.
  - {name: BOOTSTRAP_STORES, valueFrom: {configMapKeyRef: {name: {{ include "quorate.name" .root }}-pd, key: bootstrap-stores}}}
  {{- else if .root.Values.zones }}
  - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
  - {name: ZONE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}}
  {{- end }}
resources: {{- toYaml .values.resources | nindent 2 }}
# Not a page that depends on other pods: a process may wait for them for any time.
startupProbe: {httpGet: {path: /livez, port: metrics}, periodSeconds: 5, failureThreshold: 360}
# Ready: it holds its share of the replicas, they have caught up since the start, and the peers reach this pod.
readinessProbe: {httpGet: {path: /ready, port: metrics}, periodSeconds: 2, timeoutSeconds: 3}
# Only a process that does not listen any more is killed: one that waits for disk space reports itself unhealthy and continues later.
livenessProbe: {tcpSocket: {port: metrics}, periodSeconds: 10, failureThreshold: 6}
volumeMounts:
  - {name: data, mountPath: /var/lib/quorate}
  - {name: tmp, mountPath: /tmp}
  {{- if .root.Values.clusterKeySecret }}
  - {name: cluster-key, mountPath: /etc/quorate/cluster-key, readOnly: true}
  {{- end }}
  {{- if .root.Values.tlsSecret }}
  - {name: tls, mountPath: /etc/quorate/tls, readOnly: true}
  {{- end }}
{{- end }}

{{- define "quorate.claim" -}}
- metadata: {name: data}
  spec:
    accessModes: [ReadWriteOnce]
    {{- with .storage.className }}
    storageClassName: {{ . | quote }}
    {{- end }}
    resources: {requests: {storage: {{ .storage.size }}}}
{{- end }}
