image:
  repository: tandem
  # By default, the version of the chart.
  tag: ""
  # Always, IfNotPresent or Never. By default, Kubernetes chooses by the tag.
  pullPolicy: ""
  pullSecrets: []

# The number of nodes with a volume. Each needs a host of its own, and handles calls and rooms.
# Before you take away a voter, run `tandem cluster remove ID` for it. `tandem cluster status` shows the id of each pod.
replicas: 3
# The first nodes also vote: 1, 3 or 5. With `join`, 0 to 4, so that the whole cluster has an odd number.
voters: 3
region: local

# Further nodes without a volume or a vote, whose number follows their load. Each needs a host of its own too.
gateways:
  # 0 turns them off.
  max: 0
  min: 1
  # The average use of `resources.requests.cpu` above which pods are added.
  cpuPercent: 50
  # A Secret whose `token` is a gateway's join token. By default it is joinTokenSecret, if the release has no voters. Without
  # either, the pods use the join secret.
  joinTokenSecret: ""
  # Name a lower class than priorityClassName, or a pending gateway can take the host of a voter that restarts. By default it is
  # priorityClassName. If both are empty, the chart creates a class with the priority -1.
  priorityClassName: ""

# Lets an empty first pod wait for a backup, in place of founding a cluster. See "Back up and restore" in the book.
restore: false

# The URL of the API of a cluster that these nodes join. If it is empty, they create a cluster. See README.md.
join: ""
# With `join`: a Secret whose `token` is a join token. Without it, voters need existingSecret, and other pods use the join secret.
joinTokenSecret: ""
# The same in all regions; by default the name of the release.
clusterName: ""
# Other nodes reach a pod with a volume at POD.nodeDomain. By default it is a name that only this Kubernetes cluster knows.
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

# The public certificate of the nodes. See "Add a certificate" in README.md.
tls:
  # A Secret with tls.crt and tls.key, as cert-manager writes it. It turns on SIP over TLS at port 5061.
  secretName: ""
  # Serves HTTPS at port 7880, without an Ingress. The certificate must include *.nodeDomain. /metrics moves to port 7884.
  https: false
  # Turns on TURN over TLS at port 5349. Each node needs a name of its own, such as "$POD_NAME.eu.example.com".
  turnHost: ""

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
  # If your pods have public addresses, as is usual with IPv6, list their networks in config.metrics.allowed_networks.
  endpoint: {interval: 15s}

# The IPv4 address that nodes listen on; "$POD_IP" stands for that of the host. Nodes use the host's network, because RTP
# needs thousands of ports, so the host's firewall decides who reaches them.
bind: 0.0.0.0
# How long calls that cannot move to another pod may continue when a pod stops.
drainSeconds: 600

# Settings by section, as `tandem config show` lists them. Texts may contain $POD_IP, the variables of `extraEnv`, and
# $PUBLIC_IP if publicIp has a source.
#   config:
#     sip: {hide_unmatched: true}
#     webhooks: {urls: ["https://example.com/hook"]}
config: {}

# Further variables, volumes and mounts of each pod, in Kubernetes' syntax.
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []
# The same as extraEnv, for existing releases.
env: []

# A Secret with api-key and api-secret, the operator's key, which only the pods that vote can read. Unless `join` is set, the chart
# creates one and keeps it. Tools that render without a cluster, such as Argo CD, need this setting: they would get a new key each time.
existingSecret: ""
# A Secret whose `secret` is the join secret, with which the pods without a vote join. By default the chart creates RELEASE-join
# once. Tools that render without a cluster replace that at each sync, so name your own if other regions have a copy.
existingJoinSecret: ""

storage:
  size: 20Gi
  className: ""
resources:
  requests: {cpu: "1", memory: 1Gi}
nodeSelector: {}
tolerations: []
affinity: {}
# A constraint without a labelSelector counts the pods with a volume and those of `gateways` separately.
topologySpreadConstraints:
  # DoNotSchedule would start no pod on hosts without a zone label.
  - {topologyKey: topology.kubernetes.io/zone, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway}
priorityClassName: ""
podAnnotations: {}
podLabels: {}

# Nodes never call the API of Kubernetes, so the account has no role, and its token is not mounted.
serviceAccount:
  create: true
  # By default the name of the release, or `default` if the chart creates no account.
  name: ""
  annotations: {}
