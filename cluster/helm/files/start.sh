# Runs the node of this pod: founds the cluster, joins it, or restarts. Arguments go to public-ip.sh.
set -eu
umask 077
# As process 1 of a container, the shell would ignore the signal.
trap 'exit 1' TERM
FILES=/etc/tandem/config
PEERS=/etc/tandem/peers
DATA=/var/lib/tandem/data
CONFIG=/tmp/$POD_NAME.toml
GIVEN_TOKEN=/etc/tandem/join/token
OWN_TOKEN=/tmp/join-token
GATEWAY_PASSWORD=/etc/tandem/gateways/password
TOKEN_PORT=7887
TIMEOUT_SECONDS=5
MAX_DNS_WAIT_SECONDS=60

# Writes CONFIG from a template. "@NAME@" becomes the variable as a TOML value, and $NAME the variable as part of a string.
configure() {
    awk '{
        while (match($0, /"@[A-Z_]+@"|\$[A-Z_][A-Z0-9_]*/)) {
            name = word = substr($0, RSTART, RLENGTH)
            gsub(/["@$]/, "", name)
            value = (name in ENVIRON) ? ENVIRON[name] : word
            if (word ~ /^\$/) gsub(/["\\]/, "\\\\&", value)
            printf "%s%s", substr($0, 1, RSTART - 1), value
            $0 = substr($0, RSTART + RLENGTH)
        }
        print
    }' "$FILES/$1" >"$CONFIG"
}

# Ends the latest background process, and waits until its port is free.
stop_listener() {
    { kill $! && wait $!; } 2>/dev/null || true
}

# Prints the first of these URLs at which a member runs.
find_member() {
    for url in "$@"; do
        if timeout "$TIMEOUT_SECONDS" tandem cluster status --url "$url" >/dev/null 2>/tmp/last-error; then
            echo "$url"
            return
        fi
        echo "$url: $(cat /tmp/last-error)" >&2
    done
    return 1
}

# Only the first pod founds a cluster, and only if each other pod says that it is empty too. A pod that is silent may have
# the log of a cluster, while this one has lost its volume.
may_found() {
    [ "$ordinal" = 0 ] && [ -z "$JOIN_URL" ] || return 1
    for pod in $(sed 1d "$PEERS/pods"); do
        if [ "$(timeout "$TIMEOUT_SECONDS" nc "$pod" 7883 </dev/null 2>/dev/null)" != empty ]; then
            echo "no cluster is founded before $pod says that it has none" >&2
            return 1
        fi
    done
}

# Waits until this empty pod can found or join a cluster. Sets `member` to a URL if it joins.
await_cluster() {
    nc -ll -p 7883 -e sh -c 'echo empty' &
    while :; do
        if member=$(find_member $JOIN_URL $(cat "$PEERS/urls")); then
            sh "$FILES/join-token.sh" "$member" "$role" "$NODE_HOST:7883" >"$OWN_TOKEN" && break
        elif may_found; then
            break
        fi
        sleep 1
    done
    stop_listener
}

# After a move to another host, caches keep the pod's former address. If the node were ready before the others can reach it,
# Kubernetes would stop the next voter too early. The wait is bounded, because a host behind NAT may never reach itself.
await_own_name() {
    nc -ll -p 7883 -e sh -c 'echo "$POD_NAME"' &
    echo "waiting until $NODE_HOST leads to this host"
    timeout "$MAX_DNS_WAIT_SECONDS" sh -c '
        until [ "$(timeout 2 nc "$NODE_HOST" 7883 </dev/null 2>/dev/null)" = "$POD_NAME" ]; do sleep 0.5; done' || true
    stop_listener
}

# Gets a token if the cluster at these URLs does not list this node: it is a gateway that stayed away for too long, or the cluster
# was restored from a backup. The node starts without a token if no member answers, because it can route calls from its own log.
prepare_return() {
    member=$(find_member "$@") || return 0
    if ! tandem cluster status --url "$member" -o yaml | tr -d '"' | grep -qxF "  - address: $NODE_HOST:7883"; then
        sh "$FILES/join-token.sh" "$member" "$role" >"$OWN_TOKEN" || true
    fi
}

await_restore() {
    echo 'waiting for `tandem restore`, and then for /tmp/vault.key'
    until [ -d "$DATA/log" ] && [ -s /tmp/vault.key ]; do sleep 1; done
    cat /tmp/vault.key >"$DATA/vault.key"
}

serve_gateway_tokens() {
    mkdir -p /tmp/www/cgi-bin
    cat "$FILES/gateway-token.sh" >/tmp/www/cgi-bin/token
    chmod 700 /tmp/www/cgi-bin/token
    while password=$(grep . "$GATEWAY_PASSWORD"); do
        echo "/:gateway:$password" >/tmp/httpd.conf
        busybox httpd -f -p "$POD_IP:$TOKEN_PORT" -h /tmp/www -c /tmp/httpd.conf &
        # Tools that render the chart without a cluster change the password each time.
        while [ "$(cat "$GATEWAY_PASSWORD")" = "$password" ]; do sleep 10; done
        stop_listener
    done
}

# Runs a pod of the Deployment, which has no API key. It joins at the first pod of the StatefulSet that answers.
run_gateway() {
    while :; do
        for pod in $(cat "$PEERS/pods"); do
            if [ -f "$GIVEN_TOKEN" ]; then
                token=$GIVEN_TOKEN
                timeout "$TIMEOUT_SECONDS" nc "$pod" 7880 </dev/null >/dev/null || continue
            else
                token=$OWN_TOKEN
                timeout "$TIMEOUT_SECONDS" wget -q -Y off -O "$token" \
                    "http://gateway:$(cat "$GATEWAY_PASSWORD")@$pod:$TOKEN_PORT/cgi-bin/token" || continue
            fi
            exec tandem serve --config "$CONFIG" --join "$pod:7883" --token-file "$token"
        done
        [ ! -f "$DATA/member.toml" ] || exec tandem serve --config "$CONFIG"
        echo "waiting for a pod with a volume to admit this gateway, at the TCP ports 7880, 7883 and $TOKEN_PORT" >&2
        sleep 1
    done
}

# Only the pods of the StatefulSet have a number, and a name that other nodes can resolve.
ordinal=${VOTERS:+${POD_NAME##*-}}
export NODE_HOST=$POD_IP ROLES='["gateway", "rooms"]'
role=gateway
if [ -n "$ordinal" ]; then
    NODE_HOST=$POD_NAME.$(cat "$FILES/domain")
    if [ "$ordinal" -lt "$VOTERS" ]; then
        role=voter
        ROLES='["voter", "gateway", "rooms"]'
    fi
fi

# Without its address the pod fails, and Kubernetes starts it again. With a private one, its calls would have no audio.
if [ $# -gt 0 ]; then
    PUBLIC_IP=$(sh "$FILES/public-ip.sh" "$@")
    export PUBLIC_IP
    echo "the public address is $PUBLIC_IP"
fi

configure node.toml
if [ -n "$ordinal" ]; then
    [ ! -f "$DATA/member.toml" ] || await_own_name
    [ ! -f "$GATEWAY_PASSWORD" ] || serve_gateway_tokens &
fi
if [ -f "$GIVEN_TOKEN" ] && [ -n "$JOIN_URL" ]; then
    exec tandem serve --config "$CONFIG" --join "$JOIN_URL" --token-file "$GIVEN_TOKEN"
fi
[ -n "$ordinal" ] || run_gateway

member=
if [ ! -f "$DATA/member.toml" ]; then
    if [ "$ordinal" = 0 ] && [ -f "$PEERS/restore" ]; then
        await_restore
    fi
    # A node that joins has this file before its log. So a log without it is from a backup, or from a founding that was cut short.
    [ -d "$DATA/log" ] || await_cluster
    [ -n "$member" ] || exec tandem serve --config "$CONFIG" --init --cluster-name "$CLUSTER_NAME"
elif [ "$role" = gateway ]; then
    prepare_return $JOIN_URL $(cat "$PEERS/urls")
elif [ "$ordinal" != 0 ]; then
    # A backup is restored at the first pod. Asking the others too would only delay a voter's start.
    prepare_return "$(sed 1q "$PEERS/urls")"
fi
[ -n "$member" ] || exec tandem serve --config "$CONFIG"
# --join ignores SSL_CERT_FILE, so HTTPS with a private CA would fail. At the port between nodes, the token verifies the peer.
[ "$member" = "$JOIN_URL" ] || member=$(echo "$member" | sed 's|^https://\(.*\):7880$|\1:7883|')
exec tandem serve --config "$CONFIG" --join "$member" --token-file "$OWN_TOKEN"
