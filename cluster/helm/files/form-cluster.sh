# Creates the cluster unless a node has one, and adds the other nodes: `form-cluster.sh URL…`. May be repeated.
# With JOIN_URL, it adds all nodes to the cluster at that URL, and never creates one. The caller limits its time.
set -eu

# Prints the status of the node at a URL, as soon as it answers.
status_of() {
    until tandem cluster status --url "$1" -o yaml; do sleep 1; done
}

# Fails if a member has the id of the node at a URL. The cluster would take the node for that member with a new disk,
# and drop the member.
check_id_is_free() {
    own=$(status_of "$1")
    id=$(echo "$own" | sed -n 's/^node_id: //p')
    address=$(echo "$own" | sed -n 's/^  address: //p')
    holder=$(status_of "$member" | awk -v id="$id" '/^  - address:/ { at = $3 } /^    node_id:/ && $2 == id { print at }')
    if [ -n "$holder" ] && [ "$holder" != "$address" ]; then
        echo "error: the node at $address has the id $id of the member at $holder:" \
            "install it with another firstNodeId and new volumes, or remove that member" >&2
        exit 1
    fi
}

member=${JOIN_URL:-}
founder=
newcomers=
learners=
for url; do
    # Every node must answer: a second cluster would arise if only a new node did.
    status=$(status_of "$url")
    if echo "$status" | grep -q '^members: \[\]'; then
        newcomers="$newcomers $url"
        continue
    fi
    member=${member:-$url}
    # Learners join again: a voter lacks its vote after a job that was cut short, or after its disk was replaced.
    if echo "$status" | grep -q '^state: learner'; then
        learners="$learners $url"
    fi
done

if [ -z "$member" ]; then
    founder=$1
    member=$founder
    tandem cluster init --url "$founder"
fi
for url in $newcomers; do
    check_id_is_free "$url"
done
for url in $newcomers $learners; do
    [ "$url" = "$founder" ] || until tandem cluster join "$url" --url "$member"; do sleep 1; done
done
