apiVersion: v2
name: tandem
description: A SIP platform in one binary, as a Raft cluster
# cluster/packages/build sets both to the version of the binary.
version: 0.5.0
appVersion: 0.5.0
