# livekit-server on the loopback. Tests replace PORT.
port: PORT
bind_addresses: [127.0.0.1]
keys: {devkey: secret}
rtc:
  udp_port: PORT
  tcp_port: 0
  node_ip: 127.0.0.1
  use_external_ip: false
  enable_loopback_candidate: true
  ips: {includes: [127.0.0.0/8]}
  # Without this, the server sends its clients to public STUN servers.
  stun_servers: ['127.0.0.1:9']
