# A cluster of three nodes on one Linux host, for trials:
#   docker compose -f cluster/compose.yaml up --build --wait               # ends when the cluster is formed
#   docker compose -f cluster/compose.yaml exec eu tandem cluster status
#   docker compose -f cluster/compose.yaml down                            # with --volumes, it deletes the data too
# regions/start.sh runs `tandem serve --init` for the first node, and `tandem serve --join` with a token for the others.
# Because RTP needs many ports, the nodes use the host's network. They listen on 127.0.0.1, .2 and .3, with the API key
# `devkey` and the secret `secret`.
name: tandem

x-node: &node
  image: tandem
  # The service `eu` builds the image. A registry may have another project under this name.
  pull_policy: never
  network_mode: host
  environment: {LIVEKIT_API_KEY: devkey, LIVEKIT_API_SECRET: secret}
  entrypoint: [sh, /etc/tandem/regions/start.sh]
  volumes:
    - ./regions:/etc/tandem/regions:ro
    - data:/var/lib/tandem
  restart: unless-stopped
  # A minute longer than sip.drain_deadline, for calls that cannot move to another node.
  stop_grace_period: 11m
  # Each call needs two sockets.
  ulimits: {nofile: 16384}

x-health: &health
  interval: 2s
  start_period: 5m

# The nodes start one after the other, so that the cluster gives them the ids 1, 2 and 3.
services:
  eu:
    <<: *node
    build: {context: .., dockerfile: cluster/Dockerfile}
    command: [eu]
    healthcheck: {<<: *health, test: [CMD, wget, -qY, "off", -O, /dev/null, "http://127.0.0.1:7880/readyz"]}
  us:
    <<: *node
    command: [us]
    depends_on: {eu: {condition: service_healthy}}
    healthcheck: {<<: *health, test: [CMD, wget, -qY, "off", -O, /dev/null, "http://127.0.0.2:7880/readyz"]}
  ap:
    <<: *node
    command: [ap]
    depends_on: {us: {condition: service_healthy}}
    healthcheck: {<<: *health, test: [CMD, wget, -qY, "off", -O, /dev/null, "http://127.0.0.3:7880/readyz"]}

volumes:
  # A directory in data/ for each node, and certs/ for SIP over TLS.
  data:
