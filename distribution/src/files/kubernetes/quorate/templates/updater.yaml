{{- if include "quorate.safeUpdates" . }}
{{- $name := include "quorate.name" . -}}
{{- $context := dict "root" . "component" "updater" -}}
{{- $sets := ternary (list (print $name "-store")) (list (print $name "-pd") (print $name "-store")) (not (empty (include "quorate.servers" $))) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}-updater
  labels: {{- include "quorate.labels" $context | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-updater
  labels: {{- include "quorate.labels" $context | nindent 4 }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: {{ toJson $sets }}, verbs: [get]}
  {{- range $sets }}
  {{- if include "quorate.rolls" (dict "root" $ "set" .) }}
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ . }}], verbs: [patch]}
  {{- end }}
  {{- end }}
  - {apiGroups: [""], resources: [pods], verbs: [list]}
  - apiGroups: [""]
    resources: [pods]
    verbs: [delete]
    resourceNames:
      {{- range until (int .Values.store.replicas) }}
      - {{ $name }}-store-{{ . }}
      {{- end }}
      {{- range until (ternary 0 (int .Values.pd.replicas) (not (empty (include "quorate.servers" $)))) }}
      - {{ $name }}-pd-{{ . }}
      {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-updater
  labels: {{- include "quorate.labels" $context | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-updater}
subjects: [{kind: ServiceAccount, name: {{ $name }}-updater, namespace: {{ .Release.Namespace }}}]
---
# Replaces outdated pods one at a time, when all others are ready and the cluster survives it.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}-updater
  labels: {{- include "quorate.labels" $context | nindent 4 }}
spec:
  replicas: 1
  # Never two at once.
  strategy: {type: Recreate}
  selector:
    matchLabels: {{- include "quorate.labels" $context | nindent 6 }}
  template:
    metadata:
      labels: {{- include "quorate.labels" $context | nindent 8 }}
    spec:
      serviceAccountName: {{ $name }}-updater
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.store.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.store.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext: {runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
      volumes:
        - {name: script, configMap: {name: {{ $name }}-updater}}
        - {name: tmp, emptyDir: {}}
      containers:
        - name: updater
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [/bin/bash, /etc/quorate/updater/update.sh]
          args: {{ toJson $sets }}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 128Mi}}
          volumeMounts:
            - {name: script, mountPath: /etc/quorate/updater, readOnly: true}
            - {name: tmp, mountPath: /tmp}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-updater
  labels: {{- include "quorate.labels" $context | nindent 4 }}
data:
  update.sh: | {{- .Files.Get "files/update.sh" | nindent 4 }}
{{- end }}
