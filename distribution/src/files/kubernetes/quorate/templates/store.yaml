{{- $name := include "quorate.name" . -}}
{{- $context := dict "root" . "component" "store" "values" .Values.store -}}
{{- $host := printf "$(POD_NAME).%s-store.%s.svc.%s" $name .Release.Namespace .Values.clusterDomain }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-store
  labels: {{- include "quorate.labels" $context | nindent 4 }}
spec:
  serviceName: {{ $name }}-store
  replicas: {{ .Values.store.replicas }}
  # A new cluster starts its regions when all have joined. 
  podManagementPolicy: Parallel
  updateStrategy: {{ include "quorate.updateStrategy" (dict "root" . "set" (print $name "-store")) }}
  minReadySeconds: 20
  selector:
    matchLabels: {{- include "quorate.labels" $context | nindent 6 }}
  template:
    metadata:
      labels: {{- include "quorate.labels" $context | nindent 8 }}
      {{- if .Values.prometheusAnnotations }}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "2382"}
      {{- end }}
    spec:
      # The store transfers its leaderships first.
      terminationGracePeriodSeconds: {{ add .Values.store.shutdownTimeoutSeconds 30 }}
      {{- include "quorate.pod" $context | trim | nindent 6 }}
      containers:
        - name: store
          args:
            {{- if include "quorate.servers" $ }}
            {{- include "quorate.server" . | trim | nindent 12 }}
            {{- else }}
            - store
            - run
            - --pd={{ include "quorate.pds" (dict "root" . "ids" false) }}
            - --listen=0.0.0.0:2379
            - --advertise={{ $host }}:2379
            - --peer-listen=0.0.0.0:2380
            - --peer-advertise={{ $host }}:2380
            - --metrics-listen=0.0.0.0:2382
            - --data-dir=/var/lib/quorate/store
            - --shutdown-timeout={{ .Values.store.shutdownTimeoutSeconds }}s
            # Placement drivers may start later.
            - --pd-timeout=10m
            {{- end }}
            - --rejoin-if-retired
            {{- if .Values.zones }}
            - --labels=zone=$(ZONE),host=$(NODE_NAME)
            {{- end }}
            {{- include "quorate.security" . | trim | nindent 12 }}
            {{- with .Values.store.extraArgs }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: clients, containerPort: 2379}
            - {name: peers, containerPort: 2380}
            - {name: metrics, containerPort: 2382}
          {{- include "quorate.container" $context | nindent 10 }}
  volumeClaimTemplates: {{- include "quorate.claim" .Values.store | nindent 4 }}
---
# Names of the pods, also while they start: other stores connect to them.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-store
  labels: {{- include "quorate.labels" $context | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "quorate.labels" $context | nindent 4 }}
  ports:
    - {name: clients, port: 2379, targetPort: clients}
    - {name: peers, port: 2380, targetPort: peers}
---
# For clients of etcd's API. The SDK connects to the placement drivers and then to each store.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "quorate.labels" $context | nindent 4 }}
spec:
  selector: {{- include "quorate.labels" $context | nindent 4 }}
  ports: [{name: clients, port: 2379, targetPort: clients}]
---
# One at a time: every region keeps a majority of its three replicas.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}-store
  labels: {{- include "quorate.labels" $context | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "quorate.labels" $context | nindent 6 }}
