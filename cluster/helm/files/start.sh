# Runs the node of this pod: founds the cluster, joins it, or restarts. Arguments go to public-ip.sh.
set -eu
umask 077
# As process 1 of a container, the shell would ignore the signal.
trap 'exit 1' TERM
FILES=/etc/tandem/config
DATA=/var/lib/tandem/data
CONFIG=/tmp/$POD_NAME.toml
GIVEN_TOKEN=/etc/tandem/join/token
OWN_TOKEN=/tmp/join-token
TIMEOUT_SECONDS=5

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

# Prints the URL of a running member: that of `join`, of a pod of the StatefulSet, or of any ready pod.
find_member() {
    for url in $JOIN_URL $(cat "$FILES/urls"); do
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
    for pod in $(sed 1d "$FILES/pods"); do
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
        if member=$(find_member); then
            # The address of a gateway of the Deployment is only that of its host, so it proves nothing about a member.
            sh "$FILES/join-token.sh" "$member" "$role" "${ordinal:+$NODE_HOST:7883}" >"$OWN_TOKEN" && break
        elif may_found; then
            break
        fi
        sleep 1
    done
    kill $!
    wait
}

# A gateway that stayed away for too long is no member any more, and needs a token to return. It starts without one if no
# member answers, because it can route calls from its own log.
prepare_return() {
    member=$(find_member) || return 0
    if ! tandem cluster status --url "$member" -o yaml | tr -d '"' | grep -qxF "  - address: $NODE_HOST:7883"; then
        sh "$FILES/join-token.sh" "$member" gateway >"$OWN_TOKEN" || true
    fi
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
if [ -f "$GIVEN_TOKEN" ]; then
    exec tandem serve --config "$CONFIG" --join "$JOIN_URL" --token-file "$GIVEN_TOKEN"
fi

member=
if [ ! -f "$DATA/member.toml" ]; then
    # A node that joins has this file before its log. So a log without it is from a founding that was cut short.
    [ -d "$DATA/log" ] || await_cluster
    [ -n "$member" ] || exec tandem serve --config "$CONFIG" --init --cluster-name "$CLUSTER_NAME"
elif [ "$role" = gateway ]; then
    prepare_return
fi
[ -n "$member" ] || exec tandem serve --config "$CONFIG"
# --join ignores SSL_CERT_FILE, so HTTPS with a private CA would fail. At the port between nodes, the token verifies the peer.
[ "$member" = "$JOIN_URL" ] || member=$(echo "$member" | sed 's|^https://\(.*\):7880$|\1:7883|')
exec tandem serve --config "$CONFIG" --join "$member" --token-file "$OWN_TOKEN"
