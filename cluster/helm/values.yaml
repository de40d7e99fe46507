image:
  repository: tandem
  # By default, the version of the chart.
  tag: ""
  pullSecrets: []

# The number of nodes. Each needs a host of its own, and handles calls and rooms.
# Before you lower it, run `tandem cluster remove ID` for the last nodes. The id is the pod's number plus firstNodeId.
replicas: 3
# The first nodes also vote: 1, 3 or 5. With `join`, 0 to 4, so that the whole cluster has an odd number.
voters: 3
region: local

# The URL of the API of a cluster that these nodes join. If it is empty, they create a cluster. See README.md.
join: ""
# The same in all regions; by default the name of the release.
clusterName: ""
# The id of the first pod. Each region needs a range of its own, such as 1, 101 and 201. Never change it later.
firstNodeId: 1
# Other nodes reach a pod at POD.nodeDomain. By default it is a name that only this Kubernetes cluster knows.
nodeDomain: ""
# For the headless Service of the pods, such as the annotation with which ExternalDNS publishes nodeDomain.
nodeServiceAnnotations: {}

# How a pod on a host behind NAT learns, at each start, the address that it gives to carriers and WebRTC clients.
publicIp:
  # stun, aws, gcp or url. If it is empty, the pod uses the address of its host.
  source: ""
  # For `stun`: HOST:PORT of a STUN server.
  stun: ""
  # For `url`: an http:// URL that returns the address as text, such as that of another cloud's metadata service.
  url: ""

# Publishes port 7880: the API, the console, and the WebSockets of clients and agents. /metrics moves to port 7884.
ingress:
  enabled: false
  host: ""
  className: ""
  # The Secret with the certificate for `host`.
  tlsSecret: ""
  annotations: {}

# For the Prometheus Operator.
serviceMonitor:
  enabled: false
  # The labels by which your Prometheus selects ServiceMonitors.
  labels: {}
  # Fields of the endpoint, such as `authorization` if you set config.metrics.token.
  endpoint: {interval: 15s}

# The IPv4 address that nodes listen on; "$POD_IP" stands for that of the host. Nodes use the host's network, because RTP
# needs thousands of ports, so the host's firewall decides who reaches them.
bind: 0.0.0.0
# How long calls that cannot move to another pod may continue when a pod stops.
drainSeconds: 600

# Settings by section, as `tandem config show` lists them. Texts may contain $POD_IP, the variables of `env`, and
# $PUBLIC_IP if publicIp has a source.
#   config:
#     sip: {hide_unmatched: true}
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
