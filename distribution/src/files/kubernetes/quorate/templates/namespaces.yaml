{{- $name := include "quorate.name" . -}}
{{- $context := dict "root" . "component" "store" "values" .Values.store -}}
{{- range $namespace, $port := .Values.namespacePorts }}
{{- if or (lt (int $port) 1) (gt (int $port) 65535) (has (int $port) (list 2379 2380 2381 2382 2383)) }}
{{- fail (printf "namespacePorts.%s must be a port from 1 to 65535 that the cluster itself does not use" $namespace) }}
{{- end }}
{{- $service := printf "%s-ns-%s" $name $namespace | replace "." "-" | replace "_" "-" }}
{{- if gt (len $service) 63 }}
{{- fail (printf "the name of the service %s has more than 63 characters: shorten its key in namespacePorts" $service) }}
{{- end }}
---
# For the clients of one namespace. Every store listens on its port.
apiVersion: v1
kind: Service
metadata:
  name: {{ $service }}
  labels: {{- include "quorate.labels" $context | nindent 4 }}
spec:
  selector: {{- include "quorate.labels" $context | nindent 4 }}
  ports: [{name: clients, port: 2379, targetPort: {{ int $port }}}]
{{- end }}
