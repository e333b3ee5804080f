{{- $name := include "quorate.name" . -}}
# The port of the metrics has no login, and names tenants and users. All other ports stay open.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-metrics
  labels: {{- include "quorate.labels" (dict "root" . "component" "store") | nindent 4 }}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: quorate, app.kubernetes.io/instance: {{ .Release.Name | quote }}}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 1, endPort: 2381}, {port: 2383, endPort: 65535}]
    - ports: [{port: 2382}]
      from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: quorate, app.kubernetes.io/instance: {{ .Release.Name | quote }}}
        {{- range .Values.metricsFromNamespaces }}
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: {{ . | quote }}}
        {{- end }}
