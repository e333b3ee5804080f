{{- $name := include "quorate.name" . -}}
{{- $context := dict "root" . "component" "pd" "values" .Values.pd -}}
{{- if not (has (int .Values.pd.replicas) (list 1 3 5)) }}
{{- fail "pd.replicas must be 1, 3 or 5" }}
{{- end }}
{{- if and (.Values.restore).name (not (include "quorate.servers" $)) }}
{{- fail "restore.name needs servers: separate stores and placement drivers cannot start from snapshots of their volumes" }}
{{- end }}
{{- if not (include "quorate.servers" $) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-pd
  labels: {{- include "quorate.labels" $context | nindent 4 }}
spec:
  serviceName: {{ $name }}-pd
  replicas: {{ .Values.pd.replicas }}
  # Each needs the others to become ready.
  podManagementPolicy: Parallel
  updateStrategy: {{ include "quorate.updateStrategy" (dict "root" . "set" (print $name "-pd")) }}
  minReadySeconds: 10
  selector:
    matchLabels: {{- include "quorate.labels" $context | nindent 6 }}
  template:
    metadata:
      labels: {{- include "quorate.labels" $context | nindent 8 }}
      {{- if .Values.prometheusAnnotations }}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "2382"}
      {{- end }}
    spec:
      terminationGracePeriodSeconds: 30
      {{- include "quorate.pod" $context | trim | nindent 6 }}
      containers:
        - name: pd
          # The id is the number of the pod, counted from 1. The shell is replaced by the process, which receives SIGTERM.
          command: [/bin/bash, -c, 'exec quorate pd run --id=$((${POD_NAME##*-} + 1)) "$@"', pd]
          args:
            - --peers={{ include "quorate.pds" (dict "root" . "ids" true) }}
            - --listen=0.0.0.0:2381
            - --advertise=$(POD_NAME).{{ $name }}-pd.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}:2381
            - --metrics-listen=0.0.0.0:2382
            - --data-dir=/var/lib/quorate/pd
            - --bootstrap-stores=$(BOOTSTRAP_STORES)
            {{- include "quorate.placement" . | trim | nindent 12 }}
            {{- include "quorate.security" . | trim | nindent 12 }}
            {{- with .Values.pd.extraArgs }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: pd, containerPort: 2381}
            - {name: metrics, containerPort: 2382}
          {{- include "quorate.container" $context | nindent 10 }}
  volumeClaimTemplates: {{- include "quorate.claim" .Values.pd | nindent 4 }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-pd
  labels: {{- include "quorate.labels" $context | nindent 4 }}
data:
  bootstrap-stores: {{ .Values.store.replicas | quote }}
---
# Names of the pods. They find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-pd
  labels: {{- include "quorate.labels" $context | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "quorate.labels" $context | nindent 4 }}
  ports: [{name: pd, port: 2381, targetPort: pd}]
---
# One at a time: the others are a majority.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}-pd
  labels: {{- include "quorate.labels" $context | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "quorate.labels" $context | nindent 6 }}
{{- end }}
