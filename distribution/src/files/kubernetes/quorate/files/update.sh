#!/bin/bash
# Replaces the outdated pods of the StatefulSets in its arguments, in this order, one at a time and only when the cluster survives it.
# Kubernetes' own rolling update ignores a failed pod with a lower number, and would delete a second one.
set -uo pipefail
account=${SERVICE_ACCOUNT:-/var/run/secrets/kubernetes.io/serviceaccount}
namespace=$(cat "$account/namespace")
bracketed() { [[ $1 == *:* ]] && echo "[$1]" || echo "$1"; }
server=https://$(bracketed "$KUBERNETES_SERVICE_HOST"):$KUBERNETES_SERVICE_PORT
trap 'exit 0' TERM

# api PATH CURL-OPTION…
api() {
  curl -sSf -m 30 --noproxy '*' --cacert "$account/ca.crt" -H @<(echo "Authorization: Bearer $(cat "$account/token")") "${@:2}" "$server$1"
}

# pods SET: prints "NAME UID ADDRESS STATE OUTDATED" for each pod that the set has or should have, the highest number first.
pods() {
  local path=/apis/apps/v1/namespaces/$namespace/statefulsets/$1 set selector
  set=$(api "$path") || return
  if [ "$(jq -r .spec.updateStrategy.type <<< "$set")" != OnDelete ]; then
    api "$path" -X PATCH -o /dev/null -H 'Content-Type: application/merge-patch+json' -d '{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}'
    return 1
  fi
  selector=$(jq -r '.spec.selector.matchLabels | to_entries | map("\(.key)=\(.value)") | join(",")' <<< "$set")
  api "/api/v1/namespaces/$namespace/pods" -G --data-urlencode "labelSelector=$selector" | jq -r --argjson set "$set" '
    if $set.status.observedGeneration != $set.metadata.generation then error("the StatefulSet has just changed") else . end
    | (.items | map({key: .metadata.name, value: .}) | from_entries) as $pods
    | [range($set.spec.replicas) | "\($set.metadata.name)-\(.)"] + ($pods | keys)
    | unique | sort_by(sub(".*-"; "") | -tonumber)[]
    | . as $name | $pods[$name]
    | ([.status.conditions[]? | select(.type == "Ready" and .status == "True") | .lastTransitionTime | fromdate] | first) as $since
    | [$name, .metadata.uid // "-", .status.podIP // "-",
       if . == null or .metadata.deletionTimestamp then "absent"
       elif $since == null then "unready"
       elif now - $since < $set.spec.minReadySeconds then "recent"
       else "ready" end,
       .metadata.labels["controller-revision-hash"] != $set.status.updateRevision]
    | join(" ")'
}

# can_stop ADDRESS: prints the status and the text of the page. Older versions have no such page.
can_stop() { [ "$1" = - ] || curl -s -m 5 --noproxy '*' -w ' %{http_code}' "http://$(bracketed "$1"):2382/can-stop"; }

replace() {
  echo "replacing pod $1"
  api "/api/v1/namespaces/$namespace/pods/$1" -X DELETE -o /dev/null -H 'Content-Type: application/json' -d "{\"preconditions\":{\"uid\":\"$2\"}}"
}

round() {
  local all='' set name uid address state outdated page
  for set; do all+=$(pods "$set")$'\n' || return; done
  # A pod that is not ready goes first, since the update may be its repair. It stays if it is still part of a majority.
  while read -r name uid address state outdated; do
    [ "$state $outdated" = 'unready true' ] || continue
    [[ $(can_stop "$address") == *'no majority without it'* ]] || { replace "$name" "$uid"; return; }
  done <<< "$all"
  read -r name uid address state outdated < <(grep -m1 ' true$' <<< "$all") || return 0
  if grep -qv ' ready [a-z]*$\|^$' <<< "$all"; then
    echo "pod $name waits for: $(awk 'NF && $4 != "ready" { printf "%s (%s) ", $1, $4 }' <<< "$all")"
  elif page=$(can_stop "$address") && [[ $page =~ (200|404)$ ]]; then
    replace "$name" "$uid"
  else
    echo "pod $name must not stop: ${page:-no response}"
  fi
}

while true; do
  round "$@"
  sleep 5 & wait $!
done
