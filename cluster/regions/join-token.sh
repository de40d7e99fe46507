# Prints a token with which a voter joins the cluster at URL: `join-token.sh URL ADDRESS`.
# ADDRESS is that of the voter, whose disk is empty. The member that had this address has lost its disk, and is removed.
set -eu
tandem=${TANDEM:-tandem}
url=$1
address=$2

# The token comes first: a cluster that gives none must not lose a member.
token=$("$tandem" cluster token create --url "$url" --role voter --uses 1 --ttl 1h --description "$address")

status=$("$tandem" cluster status --url "$url" -o yaml)
former=$(echo "$status" | tr -d '"' | awk -v own="$address" '/^  - address:/ { at = $3 } /^    node_id:/ && at == own { print $2 }')
for id in $former; do
    "$tandem" cluster remove "$id" --url "$url" >&2
done
echo "$token"
