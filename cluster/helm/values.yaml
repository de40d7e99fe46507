image:
  repository: tandem
  # By default, the version of the chart.
  tag: ""
  pullSecrets: []

# The number of nodes. Each needs a host of its own, and handles calls and rooms.
# Before you lower it, run `tandem cluster remove ID` for the last nodes. The id is the pod's number plus one.
replicas: 3
# The first nodes also vote: 1, 3 or 5.
voters: 3
region: local

# The IPv4 address that nodes listen on; "$POD_IP" stands for that of the host. Nodes use the host's network, because RTP
# needs thousands of ports, so the host's firewall decides who reaches them.
bind: 0.0.0.0
# How long calls that cannot move to another pod may continue when a pod stops.
drainSeconds: 600

# Settings by section, as `tandem config show` lists them. Texts may contain $POD_IP and the variables of `env`.
#   config:
#     sip: {hide_unmatched: true, advertised_ip: "$PUBLIC_IP"}
#     webhooks: {urls: ["https://example.com/hook"]}
config: {}
env: []

# A Secret with ca.pem, node.pem, node.key, vault.key, api-key and api-secret. By default, the chart creates one and keeps
# it. Tools that render without a cluster, such as Argo CD, need this setting: they would get new keys each time.
existingSecret: ""

storage:
  size: 20Gi
  className: ""
resources:
  requests: {cpu: "1", memory: 1Gi}
nodeSelector: {}
tolerations: []
