# Gateways of one region, one on each host. Use a copy of this file for each region. The gateways use the host's network,
# because RTP needs many ports and carriers need the host's address. They are learners, so they can be added and removed
# at any time. Join each gateway once:
#   kubectl exec tandem-0 -- tandem cluster join http://HOST:7880
apiVersion: v1
kind: ConfigMap
metadata:
  name: tandem-gateway-eu
data:
  # The start script fills in NODE_ID, HOST and the API key.
  node.toml: |
    [node]
    id = NODE_ID
    region = "eu"
    roles = ["gateway"]
    [cluster]
    name = "tandem"
    listen = "0.0.0.0:7883"
    advertised = "HOST:7883"
    advertised_http = "HOST:7880"
    [cluster.tls]
    ca = "/etc/tandem/secret/ca.pem"
    cert = "/etc/tandem/secret/node.pem"
    key = "/etc/tandem/secret/node.key"
    [http]
    listen = "0.0.0.0:7880"
    [grpc]
    listen = "0.0.0.0:7882"
    [sip]
    drain_deadline = "10m"
    [[sip.listeners]]
    transport = "udp"
    address = "0.0.0.0:5060"
    [[sip.listeners]]
    transport = "tcp"
    address = "0.0.0.0:5060"
    [storage]
    dir = "/var/lib/tandem/data"
    [secrets]
    key_env = "TANDEM_VAULT_KEY"
    [api.keys]
    API_KEY = "API_SECRET"
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: tandem-gateways-eu
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: tandem, role: gateway, region: eu}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: tandem-gateway-eu
spec:
  replicas: 2
  strategy:
    # The new pod needs the ports of the old one.
    rollingUpdate: {maxSurge: 0, maxUnavailable: 1}
  selector:
    matchLabels: {app: tandem, role: gateway, region: eu}
  template:
    metadata:
      labels: {app: tandem, role: gateway, region: eu}
    spec:
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      # A minute longer than sip.drain_deadline. The node waits that long only for calls that cannot move to another one.
      terminationGracePeriodSeconds: 660
      nodeSelector: {topology.kubernetes.io/region: eu}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: tandem, role: gateway}
      containers:
        - name: tandem
          image: tandem
          command: [sh, -ec]
          # Derives a unique node id from the host's address. Voters have ids below 1,000.
          args:
            - |
              id=$(echo "$HOST" | awk -F. '{print (($1 * 256 + $2) * 256 + $3) * 256 + $4 + 1000}')
              sed -e "s/NODE_ID/$id/; s/HOST/$HOST/; s/API_KEY/\"$LIVEKIT_API_KEY\"/; s/API_SECRET/$LIVEKIT_API_SECRET/" \
                  /etc/tandem/config/node.toml >/tmp/node.toml
              exec tandem serve --config /tmp/node.toml
          env:
            - {name: HOST, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
            - {name: LIVEKIT_API_KEY, valueFrom: {secretKeyRef: {name: tandem, key: api-key}}}
            - {name: LIVEKIT_API_SECRET, valueFrom: {secretKeyRef: {name: tandem, key: api-secret}}}
            - {name: TANDEM_VAULT_KEY, valueFrom: {secretKeyRef: {name: tandem, key: vault.key}}}
          livenessProbe:
            httpGet: {path: /healthz, port: 7880}
            periodSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: 7880}
            periodSeconds: 2
          lifecycle:
            preStop:
              # SIGTERM follows and starts the drain.
              exec: {command: [sh, -c, "sleep 5"]}
          resources:
            requests: {cpu: "2", memory: 1Gi}
          volumeMounts:
            - {name: data, mountPath: /var/lib/tandem}
            - {name: config, mountPath: /etc/tandem/config, readOnly: true}
            - {name: secret, mountPath: /etc/tandem/secret, readOnly: true}
      volumes:
        # Kept on the host, so that a restarted pod routes calls even without a leader. With an empty directory, the
        # gateway first receives the log again.
        - {name: data, hostPath: {path: /var/lib/tandem, type: DirectoryOrCreate}}
        - {name: config, configMap: {name: tandem-gateway-eu}}
        - {name: secret, secret: {secretName: tandem}}
