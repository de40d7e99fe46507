# Completes the configuration for this pod, and runs the node. Arguments go to public-ip.sh.
set -eu
umask 077
ordinal=${POD_NAME##*-}
export NODE_ID=$((FIRST_NODE_ID + ordinal))
export ROLES='["gateway", "rooms"]'
[ "$ordinal" -ge "$VOTERS" ] || ROLES='["voter", "gateway", "rooms"]'

# Without its address the pod fails, and Kubernetes starts it again. With a private one, its calls would have no audio.
if [ $# -gt 0 ]; then
    PUBLIC_IP=$(sh /etc/tandem/config/public-ip.sh "$@")
    export PUBLIC_IP
    echo "the public address is $PUBLIC_IP"
fi

# "@NAME@" becomes the variable as a TOML value, and $NAME the variable as part of a string.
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
}' /etc/tandem/config/node.toml >"/tmp/$POD_NAME.toml"
exec tandem serve --config "/tmp/$POD_NAME.toml"
