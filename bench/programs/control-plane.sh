# shellcheck shell=bash
# Functions that run Kubernetes' API server, controller manager and scheduler on loopback. Source cluster.sh first.
# shellcheck disable=SC2154 # the script that sources this file sets these variables

for program in kube-apiserver kube-controller-manager kube-scheduler; do needs $program "conda-forge's kubernetes-server"; done
needs python3 python3
needs openssl openssl
export KUBE_PORT=$((base_port + 900)) PYTHONDONTWRITEBYTECODE=1
program_pids=()

# launch NAME COMMAND…: runs a program until the script ends.
launch() {
  "${@:2}" >"$work/$1.log" 2>&1 &
  program_pids+=($!)
}

stop_program() {
  ((${#program_pids[@]})) || return 0
  kill -9 "${program_pids[@]}" 2>/dev/null || true
  wait "${program_pids[@]}" 2>/dev/null || true
}

api_is_ready() { curl -sf -o /dev/null --cacert "$KUBE_CA" -H "Authorization: Bearer $KUBE_TOKEN" "https://127.0.0.1:$KUBE_PORT/readyz"; }

# start_api_server [OPTION…]: stores its objects at $endpoints.
start_api_server() {
  KUBE_TOKEN=$(openssl rand -hex 16)
  export KUBE_TOKEN KUBE_CA=$work/kube/apiserver.crt KUBECONFIG=$work/kubeconfig
  echo "$KUBE_TOKEN,admin,admin,system:masters" >"$work/tokens.csv"
  openssl genrsa -out "$work/accounts.key" 2048 2>/dev/null
  cat >"$KUBECONFIG" <<YML
apiVersion: v1
kind: Config
current-context: local
clusters: [{name: local, cluster: {server: "https://127.0.0.1:$KUBE_PORT", certificate-authority: $KUBE_CA}}]
users: [{name: admin, user: {token: $KUBE_TOKEN}}]
contexts: [{name: local, context: {cluster: local, user: admin}}]
YML
  chmod 600 "$KUBECONFIG"
  launch kube-apiserver kube-apiserver --etcd-servers="http://${endpoints//,/,http://}" --cert-dir="$work/kube" \
    --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --secure-port="$KUBE_PORT" --endpoint-reconciler-type=none \
    --token-auth-file="$work/tokens.csv" --authorization-mode=RBAC --service-cluster-ip-range=10.96.0.0/16 \
    --service-account-issuer=https://127.0.0.1 --service-account-key-file="$work/accounts.key" \
    --service-account-signing-key-file="$work/accounts.key" "$@"
  until_true 180 "the API server is ready" api_is_ready
}

# start_control_plane [OPTION…]: the same, with controller manager and scheduler.
start_control_plane() {
  start_api_server "$@"
  local common=(--kubeconfig="$KUBECONFIG" --secure-port=0 --kube-api-qps=200 --kube-api-burst=200)
  launch kube-controller-manager kube-controller-manager "${common[@]}" --service-account-private-key-file="$work/accounts.key" \
    --root-ca-file="$KUBE_CA" --flex-volume-plugin-dir="$work/plugins"
  launch kube-scheduler kube-scheduler "${common[@]}"
}
