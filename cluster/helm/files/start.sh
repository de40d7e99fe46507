# Runs the node of this pod: founds the cluster, joins it, or restarts. Arguments go to public-ip.sh.
set -eu
umask 077
# As process 1 of a container, the shell would ignore the signal.
trap 'exit 1' TERM
FILES=/etc/tandem/config
PEERS=/etc/tandem/peers
DATA=/var/lib/tandem/data
CONFIG=/tmp/$POD_NAME.toml
# This folder is empty in a pod without a vote.
VOTER_FILES=/etc/tandem/voter
JOIN_SECRET=/etc/tandem/join-secret/secret
VOTER_SECRET=/tmp/voter-secret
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
    }' "$1" >"$CONFIG"
}

# A change of a Secret empties VOTER_FILES until the container restarts, so the files that are needed later are copied.
configure_voter() (
    [ ! -f "$VOTER_FILES/token" ] || cat "$VOTER_FILES/token" >/tmp/join-token
    if [ -f "$VOTER_FILES/api-secret" ]; then
        export LIVEKIT_API_SECRET="$(cat "$VOTER_FILES/api-secret")"
        echo "$LIVEKIT_API_SECRET" >"$LIVEKIT_API_SECRET_FILE"
        # The holder of the operator's key can add voters anyway, and all regions with this key derive the same secret.
        printf 'voter %s' "$LIVEKIT_API_SECRET" | sha256sum | tr -d ' -' >"$VOTER_SECRET"
    fi
    configure "$VOTER_FILES/node.toml"
)

serve() {
    exec tandem serve --config "$CONFIG" "$@"
}

# Ends the latest background process, and waits until its port is free.
stop_listener() {
    { kill $! && wait $!; } 2>/dev/null || true
}

# Prints the address at which this node can join. The answer of a pod needs no proof, because the node verifies the cluster.
find_entry() {
    for pod in $(cat "$PEERS/voters"); do
        if timeout "$TIMEOUT_SECONDS" nc "$pod" 7880 </dev/null >/dev/null 2>&1; then
            echo "$pod:7883"
            return
        fi
    done
    # The voters of another region may not know the join secret of this one.
    [ "$role" = voter ] || ! grep -q . "$PEERS/voters" || return 1
    echo "$JOIN_URL" | grep .
}

# Only the first pod founds a cluster, and only if each other pod proves that it is empty too. A pod that is silent may have
# the log of a cluster, while this one has lost its volume.
may_found() {
    [ "$ordinal" = 0 ] && [ -z "$JOIN_URL" ] || return 1
    for pod in $(sed 1d "$PEERS/pods"); do
        challenge=$(od -An -N16 -tx1 /dev/urandom | tr -d ' ')
        expected=$(echo "$challenge" | sh "$FILES/empty-proof.sh" "${pod%%.*}") || return 1
        if [ "$(echo "$challenge" | timeout "$TIMEOUT_SECONDS" nc "$pod" 7883 2>/dev/null)" != "$expected" ]; then
            echo "no cluster is founded before $pod proves that it has none" >&2
            return 1
        fi
    done
}

# Waits until this empty pod can found or join a cluster. Sets `entry` to an address if it joins.
await_cluster() {
    echo "waiting for a voter, at the TCP ports 7880 and 7883"
    [ -z "$ordinal" ] || exec nc -ll -p 7883 -e sh "$FILES/empty-proof.sh" "$POD_NAME" &
    until entry=$(find_entry) || may_found; do sleep 1; done
    stop_listener
}

# After a move to another host, caches keep the pod's former address. If the node were ready before the others can reach it,
# Kubernetes would stop the next voter too early. The wait is bounded, because a host behind NAT may never reach itself.
# A forged answer could only shorten it.
await_own_name() {
    nc -ll -p 7883 -e sh -c 'echo "$POD_NAME"' &
    echo "waiting until $NODE_HOST leads to this host"
    timeout "$MAX_DNS_WAIT_SECONDS" sh -c '
        until [ "$(timeout 2 nc "$NODE_HOST" 7883 </dev/null 2>/dev/null)" = "$POD_NAME" ]; do sleep 0.5; done' || true
    stop_listener
}

await_restore() {
    echo 'waiting for `tandem restore`, and then for /tmp/vault.key'
    until [ -d "$DATA/log" ] && [ -s /tmp/vault.key ]; do sleep 1; done
    cat /tmp/vault.key >"$DATA/vault.key"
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

if [ "$role" = voter ]; then
    configure_voter
    credential="--join-secret-file $VOTER_SECRET"
else
    configure "$FILES/node.toml"
    credential="--join-secret-file $JOIN_SECRET"
fi
[ -z "$ordinal" ] || [ ! -f "$DATA/member.toml" ] || await_own_name

for token in /etc/tandem/join/token /tmp/join-token; do
    [ -f "$token" ] || continue
    credential="--token-file $token"
    [ -z "$JOIN_URL" ] || serve --join "$JOIN_URL" $credential
done

# A member needs an entry only if its cluster no longer lists it: it is a gateway that stayed away for too long, or the cluster
# was restored from a backup. It starts without one too, because it can route calls from its own log.
entry=
if [ ! -f "$DATA/member.toml" ]; then
    if [ "$ordinal" = 0 ] && [ -f "$PEERS/restore" ]; then
        await_restore
    fi
    # A node that joins has this file before its log. So a log without it is from a backup, or from a founding that was cut short.
    [ -d "$DATA/log" ] || await_cluster
    [ -n "$entry" ] || serve --init --cluster-name "$CLUSTER_NAME"
elif [ "$role" = gateway ]; then
    entry=$(find_entry) || true
elif [ "$ordinal" != 0 ]; then
    # A backup is restored at the first pod. Asking the others too would only delay a voter's start.
    entry=$(sed 's/$/:7883/;q' "$PEERS/pods")
fi
[ -n "$entry" ] || serve
serve --join "$entry" $credential
