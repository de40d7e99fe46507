# Prints a token with which one node joins the cluster at URL: `join-token.sh URL gateway|voter [ADDRESS]`.
# ADDRESS is that of a node with an empty disk. The member that had this address has lost its disk, and is removed.
set -eu
tandem=${TANDEM:-tandem}
url=$1
role=$2
address=${3:-}

# The token comes first: a cluster that gives none must not lose a member.
token=$("$tandem" cluster token create --url "$url" --role "$role" --uses 1 --ttl 1h --description "${address:-a gateway}")

if [ -n "$address" ]; then
    status=$("$tandem" cluster status --url "$url" -o yaml)
    former=$(echo "$status" | tr -d '"' | awk -v own="$address" '/^  - address:/ { at = $3 } /^    node_id:/ && at == own { print $2 }')
    for id in $former; do
        "$tandem" cluster remove "$id" --url "$url" >&2
    done
fi
echo "$token"
