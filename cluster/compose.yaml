# Three nodes on one Linux host: `docker compose -f cluster/compose.yaml up -d --build`, then once:
#   docker compose -f cluster/compose.yaml exec eu tandem cluster init
#   docker compose -f cluster/compose.yaml exec eu tandem cluster join http://127.0.0.2:7880     and the same with .3
# Because RTP needs many ports, the nodes use the host's network, each with its own address in 127.0.0.0/8.
name: tandem

x-node: &node
  image: tandem
  build:
    context: ..
    dockerfile: cluster/Dockerfile
  network_mode: host
  restart: unless-stopped
  # A minute longer than sip.drain_deadline, for calls that cannot move to another node.
  stop_grace_period: 11m
  ulimits:
    nofile: 1048576
  working_dir: /var/lib/tandem

services:
  eu:
    <<: *node
    volumes: [./regions/eu.toml:/etc/tandem/node.toml:ro, keys:/var/lib/tandem, eu:/var/lib/tandem/data]
  us:
    <<: *node
    volumes: [./regions/us.toml:/etc/tandem/node.toml:ro, keys:/var/lib/tandem, us:/var/lib/tandem/data]
  ap:
    <<: *node
    volumes: [./regions/ap.toml:/etc/tandem/node.toml:ro, keys:/var/lib/tandem, ap:/var/lib/tandem/data]

volumes:
  # vault.key and certs/, which all nodes share; see OPERATING.md.
  keys:
  eu:
  us:
  ap:
