# Completes the configuration for this pod, and runs the node.
set -eu
umask 077
export NODE_ID=$((${POD_NAME##*-} + 1))
export ROLES='["gateway", "rooms"]'
[ "$NODE_ID" -gt "$VOTERS" ] || ROLES='["voter", "gateway", "rooms"]'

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
