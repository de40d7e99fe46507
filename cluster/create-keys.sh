# Creates the vault key and certificates that regions/*.toml name, in the current directory. Existing ones are kept.
set -eu
umask 077

# All nodes need the same key, because each must decrypt the secrets that another has encrypted.
if [ ! -f vault.key ]; then
    od -An -v -N32 -tx1 /dev/urandom | tr -d ' \n' >vault.key.new
    mv vault.key.new vault.key
fi
mkdir -p certs
[ -f certs/ca.pem ] || tandem cluster cert ca --dir certs
for region in eu us ap; do
    [ -f "certs/$region.pem" ] || tandem cluster cert node "$region" --dir certs
done
