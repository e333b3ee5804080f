# shellcheck shell=bash
# The gateway and the tenant of bench/upgrade. Needs $work, $cluster, $base_port, $quorate and $old_quorate.
# shellcheck disable=SC2154 # the script that sources this file sets these variables

gateway=127.0.0.1:$((base_port + 40))
gateway_pid='' client_pid=
# The user of the gateway's client.
tenant=

start_gateway() { # build
  local key=()
  [ ! -e "$cluster/cluster-key" ] || key=(--cluster-key "$cluster/cluster-key")
  QUORATE_MEMORY=256MiB "$1" gateway run --listen "$gateway" ${key[@]+"${key[@]}"} >> "$work/gateway.log" 2>&1 &
  gateway_pid=$!
  until_true 120 "the gateway serves" curl -sfo /dev/null "http://$gateway/health"
}

stop_gateway() {
  kill "$gateway_pid"
  wait "$gateway_pid" || true
  gateway_pid=
}

add_tenant() { # build
  local words
  "$1" namespace create tenant > /dev/null 2>&1 || die "the namespace was not created"
  for words in 'user add root:secret' 'user grant-role root root' 'user add web:secret' 'role add web' \
    'role grant-permission web readwrite count' 'user grant-role web web' 'auth enable'; do
    # shellcheck disable=SC2086 # the value is a list of words
    "$1" $words --namespace tenant > /dev/null
  done
  tenant=tenant/web
}

post() { curl -s --max-time 20 ${token:+-H "Authorization: $token"} -d "$2" "http://$gateway/v3/$1"; }
login() { post auth/authenticate "{\"name\": \"$tenant\", \"password\": \"secret\"}"; }
new_token() { [ -z "$tenant" ] || token='' login | sed -n 's/.*"token":"\([^"]*\)".*/\1/p'; }

# Puts rising numbers into the key "count" until the stop file exists. Like etcd's clients, it logs in again if its token is invalid.
count_up() {
  local token number response
  token=$(new_token)
  number=$(cat "$work/count" 2> /dev/null || echo 0)
  until [ -e "$work/stop-count" ]; do
    number=$((number + 1))
    for _ in 1 2 3; do
      response=$(post kv/put "{\"key\": \"Y291bnQ=\", \"value\": \"$(printf %s $number | base64)\"}") || true
      [[ $response == *'invalid auth token'* ]] || break
      token=$(new_token)
    done
    [[ $response == *'"revision"'* ]] || { echo "put $number failed: $response" >&2; exit 1; }
    echo $number > "$work/count"
    sleep 0.2
  done
}

start_gateway_client() {
  rm -f "$work/stop-count"
  count_up &
  client_pid=$!
}

stop_gateway_client() {
  local found
  touch "$work/stop-count"
  wait "$client_pid" || die "the client of the gateway saw a failure"
  client_pid=
  found=$("$quorate" get -n count ${tenant:+--namespace "${tenant%/*}"})
  [ "$found" = "$(cat "$work/count")" ] || die "the last put through the gateway is lost: found $found"
}

has_counted() { local count; count=$(cat "$work/count"); ((${count:-0} >= $1)); }

# After the upgrade of all other processes the gateway follows. One of the old build still serves the tenant.
upgrade_gateway() {
  local token='' before
  stop_gateway_client
  stop_gateway
  start_gateway "$quorate"
  before=$(cat "$work/count")
  start_gateway_client
  until_true 60 "the new gateway has served ten puts" has_counted $((before + 10))
  stop_gateway_client
  stop_gateway
  start_gateway "$old_quorate"
  token=$(new_token)
  [[ $(post kv/range '{"key": "Y291bnQ="}') == *"\"value\":\"$(printf %s "$(cat "$work/count")" | base64)\""* ]] \
    || die "a gateway of the old build does not serve the tenant"
  stop_gateway
}
