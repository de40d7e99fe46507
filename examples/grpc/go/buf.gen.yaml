version: v2
inputs:
  - directory: ../../..
    paths: [../../../proto/tandem/admin/v1]
# The versions of the plugins are in go.mod.
plugins:
  - local: [go, tool, protoc-gen-go]
    out: .
  - local: [go, tool, protoc-gen-go-grpc]
    out: .
