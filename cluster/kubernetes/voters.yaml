# Three voters. `kubectl apply -f cluster/kubernetes/`, then once:
#   kubectl exec tandem-0 -- tandem cluster init
#   kubectl exec tandem-0 -- tandem cluster join http://tandem-1.tandem:7880
#   kubectl exec tandem-0 -- tandem cluster join http://tandem-2.tandem:7880
# The secret `tandem` contains ca.pem, node.pem and node.key (from `tandem cluster cert`), vault.key, and the API key and
# its secret (api-key, api-secret).
apiVersion: v1
kind: Service
metadata:
  name: tandem
spec:
  clusterIP: None
  # Voters must find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {app: tandem, role: voter}
  ports:
    - {name: http, port: 7880}
    - {name: grpc, port: 7882}
    - {name: nodes, port: 7883}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: tandem-voters
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: tandem, role: voter}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: tandem-voter
data:
  # The start script fills in NODE_ID, POD and the API key.
  node.toml: |
    [node]
    id = NODE_ID
    region = "REGION"
    roles = ["voter", "rooms"]
    [cluster]
    name = "tandem"
    listen = "0.0.0.0:7883"
    advertised = "POD.tandem:7883"
    advertised_http = "POD.tandem:7880"
    [cluster.tls]
    ca = "/etc/tandem/secret/ca.pem"
    cert = "/etc/tandem/secret/node.pem"
    key = "/etc/tandem/secret/node.key"
    [http]
    listen = "0.0.0.0:7880"
    # Clients outside the cluster need advertised_ip, and these ports on the host.
    [webrtc]
    listen = "0.0.0.0:7885"
    [grpc]
    listen = "0.0.0.0:7882"
    [storage]
    dir = "/var/lib/tandem/data"
    [secrets]
    key_env = "TANDEM_VAULT_KEY"
    [api.keys]
    API_KEY = "API_SECRET"
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: tandem
spec:
  serviceName: tandem
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: tandem, role: voter}
  template:
    metadata:
      labels: {app: tandem, role: voter}
    spec:
      # A minute longer than sip.drain_deadline.
      terminationGracePeriodSeconds: 660
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: tandem, role: voter}
      containers:
        - name: tandem
          image: tandem
          command: [sh, -ec]
          args:
            - |
              sed -e "s/NODE_ID/$((${HOSTNAME##*-} + 1))/; s/POD/$HOSTNAME/; s/REGION/$REGION/" \
                  -e "s/API_KEY/\"$LIVEKIT_API_KEY\"/; s/API_SECRET/$LIVEKIT_API_SECRET/" \
                  /etc/tandem/config/node.toml >/tmp/node.toml
              exec tandem serve --config /tmp/node.toml
          env:
            - {name: REGION, value: eu}
            - {name: LIVEKIT_URL, value: "http://127.0.0.1:7880"}
            - {name: LIVEKIT_API_KEY, valueFrom: {secretKeyRef: {name: tandem, key: api-key}}}
            - {name: LIVEKIT_API_SECRET, valueFrom: {secretKeyRef: {name: tandem, key: api-secret}}}
            - {name: TANDEM_VAULT_KEY, valueFrom: {secretKeyRef: {name: tandem, key: vault.key}}}
          ports:
            - {containerPort: 7880}
            - {containerPort: 7882}
            - {containerPort: 7883}
            - {containerPort: 7881}
            - {containerPort: 7885, protocol: UDP}
          livenessProbe:
            httpGet: {path: /healthz, port: 7880}
            periodSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: 7880}
            periodSeconds: 2
          resources:
            requests: {cpu: "1", memory: 1Gi}
          volumeMounts:
            - {name: data, mountPath: /var/lib/tandem}
            - {name: config, mountPath: /etc/tandem/config, readOnly: true}
            - {name: secret, mountPath: /etc/tandem/secret, readOnly: true}
      volumes:
        - {name: config, configMap: {name: tandem-voter}}
        - {name: secret, secret: {secretName: tandem, defaultMode: 288}}
      securityContext: {runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
