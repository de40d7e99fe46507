# Further settings of a node whose volume is from before there were join tokens. See "Upgrade" in README.md.
node: {id: "@NODE_ID@"}
cluster:
  name: "{{ include "tandem.clusterName" . }}"
  tls: {ca: /etc/tandem/secret/ca.pem, cert: /etc/tandem/secret/node.pem, key: /etc/tandem/secret/node.key}
secrets: {key_env: TANDEM_VAULT_KEY}
