#!/bin/sh
# A CGI script that gives a pod of `gateways` a join token for one gateway. The web server has checked the password.
if token=$(sh /etc/tandem/config/join-token.sh "$LIVEKIT_URL" gateway); then
    printf 'Content-Type: text/plain\r\n\r\n%s\n' "$token"
else
    printf 'Status: 503 Service Unavailable\r\n\r\n'
fi
