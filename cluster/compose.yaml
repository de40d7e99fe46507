# A cluster of three nodes on one Linux host, for trials:
#   docker compose -f cluster/compose.yaml up --detach --build
#   docker compose -f cluster/compose.yaml logs --follow form-cluster     # ends when the cluster is formed
#   docker compose -f cluster/compose.yaml exec eu tandem cluster status
#   docker compose -f cluster/compose.yaml down                           # with --volumes, it deletes the data too
# Because RTP needs many ports, the nodes use the host's network. They listen on 127.0.0.1, .2 and .3, with the API key
# `devkey` and the secret `secret`.
name: tandem

x-container: &container
  image: tandem
  # The service `keys` builds the image. A registry may have another project under this name.
  pull_policy: never
  network_mode: host
  environment: {LIVEKIT_API_KEY: devkey, LIVEKIT_API_SECRET: secret}

x-node: &node
  <<: *container
  depends_on:
    keys: {condition: service_completed_successfully}
  restart: unless-stopped
  # A minute longer than sip.drain_deadline, for calls that cannot move to another node.
  stop_grace_period: 11m
  # Each call needs two sockets.
  ulimits: {nofile: 16384}

services:
  keys:
    <<: *container
    build: {context: .., dockerfile: cluster/Dockerfile}
    entrypoint: [sh, /etc/tandem/create-keys.sh]
    volumes: [./create-keys.sh:/etc/tandem/create-keys.sh:ro, data:/var/lib/tandem]
  eu:
    <<: *node
    volumes: [./regions/eu.toml:/etc/tandem/node.toml:ro, data:/var/lib/tandem]
  us:
    <<: *node
    volumes: [./regions/us.toml:/etc/tandem/node.toml:ro, data:/var/lib/tandem]
  ap:
    <<: *node
    volumes: [./regions/ap.toml:/etc/tandem/node.toml:ro, data:/var/lib/tandem]
  form-cluster:
    <<: *container
    depends_on: [eu, us, ap]
    # The script waits for the nodes without a limit of its own. As process 1, it would ignore the signal of `timeout`.
    init: true
    entrypoint: [timeout, "300", sh, /etc/tandem/form-cluster.sh]
    command: ["http://127.0.0.1:7880", "http://127.0.0.2:7880", "http://127.0.0.3:7880"]
    volumes: [./helm/files/form-cluster.sh:/etc/tandem/form-cluster.sh:ro]

volumes:
  # vault.key, certs/, and a directory in data/ for each node.
  data:
