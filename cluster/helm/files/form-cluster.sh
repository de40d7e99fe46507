# Creates the cluster unless a node has one, and adds the other nodes: `form-cluster.sh URL…`. May be repeated.
set -eu
member= founder= newcomers=
for url; do
    # Every node must answer: a second cluster would arise if only a new node did. The job's deadline ends the wait.
    until status=$(tandem cluster status --url "$url" -o yaml); do sleep 1; done
    # Learners join again: a voter lacks its vote after a job that was cut short, or after its disk was replaced.
    if echo "$status" | grep -qE '^members: \[\]|^state: learner'; then
        newcomers="$newcomers $url"
    fi
    echo "$status" | grep -q '^members: \[\]' || member=${member:-$url}
done
if [ -z "$member" ]; then
    member=$1 founder=$1
    tandem cluster init --url "$member"
fi
for url in $newcomers; do
    [ "$url" = "$founder" ] || until tandem cluster join "$url" --url "$member"; do sleep 1; done
done
