# Reads a challenge, and prints the answer by which a pod says that its volume is empty: `empty-proof.sh POD`.
# The answer depends on the join secret, so only a pod of this release can give it, and it cannot be replayed.
set -eu
read -r -t 5 -n 64 challenge
secrets=$(cat /etc/tandem/join-secret/secret)
printf '%s\n' "$1 is empty" "$challenge" "$secrets" | sha256sum
