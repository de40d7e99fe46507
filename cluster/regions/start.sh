# Runs one of the three nodes beside this script, with its files in the current directory: `start.sh eu`, `us` or `ap`.
# The first one founds the cluster, and the others join it. ../local and ../compose.yaml both use this script.
set -eu
umask 077
# As process 1 of a container, the shell would ignore the signal.
trap 'exit 1' TERM
here=${0%/*}
tandem=${TANDEM:-tandem}
region=$1
config=$here/$region.toml
address=$(sed -n 's/^listen = "\(.*:7883\)"/\1/p' "$config")
ip=${address%:*}

# These certificates are for SIP over TLS. Those between the nodes come from the cluster.
mkdir -p certs
[ -f certs/ca.pem ] || "$tandem" cluster cert ca --dir certs
[ -f "certs/$region.pem" ] || "$tandem" cluster cert node "$region" --dir certs --host "$ip"

if [ -f "data/$region/member.toml" ]; then
    exec "$tandem" serve --config "$config"
fi

# If any node has a log, the cluster exists, and this node must not found a second one. Its own log is from a
# founding that was cut short.
if [ -d "data/$region/log" ] || ! ls -d data/*/log >/dev/null 2>&1; then
    exec "$tandem" serve --init --cluster-name local --config "$config"
fi

while :; do
    for url in http://127.0.0.1:7880 http://127.0.0.2:7880 http://127.0.0.3:7880; do
        if [ "$url" != "http://$ip:7880" ] && sh "$here/join-token.sh" "$url" "$address" >"$region.token"; then
            exec "$tandem" serve --join "$url" --token-file "$region.token" --config "$config"
        fi
    done
    sleep 1
done
