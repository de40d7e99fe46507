# Prints the public address of this host: `public-ip.sh stun HOST:PORT`, `aws`, `gcp` or `url URL`.
set -eu
METADATA=169.254.169.254
TIMEOUT_SECONDS=10

# Without a proxy, which would get the address of its own host.
get() {
    timeout "$TIMEOUT_SECONDS" wget -q -Y off -O - "$@"
}

# IMDSv2 gives its token only for a PUT, which wget cannot send.
aws_token() {
    {
        printf 'PUT /latest/api/token HTTP/1.0\r\nHost: %s\r\nContent-Length: 0\r\n' "$METADATA"
        printf 'X-aws-ec2-metadata-token-ttl-seconds: 60\r\n\r\n'
        # At the end of its input nc closes its half of the connection, which a server may take for an abort.
        sleep 1
    } | timeout "$TIMEOUT_SECONDS" nc "$METADATA" 80 | sed -n '$p'
}

ask() {
    case $1 in
    stun) tandem public-ip --stun "$2" ;;
    aws) get --header "X-aws-ec2-metadata-token: $(aws_token)" "http://$METADATA/latest/meta-data/public-ipv4" ;;
    gcp) get --header "Metadata-Flavor: Google" \
        "http://$METADATA/computeMetadata/v1/instance/network-interfaces/0/access-configs/0/external-ip" ;;
    url) get "$2" ;;
    esac
}

# The answer goes into the configuration, so it may only have the characters of an address. The node checks the rest.
address=$(ask "$@" | tr -d ' \r\n')
case $address in
"" | *[!0-9a-fA-F.:]*)
    echo "error: publicIp ($*) gave no address: check that the host has a public one, or choose another source" >&2
    exit 1
    ;;
esac
echo "$address"
