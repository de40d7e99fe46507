# tests/compatibility/proto runs `buf lint` and `buf breaking` with these settings.
version: v2
modules:
  - path: proto
lint:
  use: [STANDARD]
  # The names in these files are Google's and LiveKit's.
  ignore:
    - proto/google
    - proto/livekit
    - proto/tandem/admin/v1/livekit_types.proto
  except:
    # The name of a service is in the path of each request, so `Admin` cannot become `AdminService`.
    - SERVICE_SUFFIX
    # Methods return the object itself, as LiveKit's do: `GetCall` returns a `Call`. Other types would change the JSON.
    - RPC_REQUEST_RESPONSE_UNIQUE
    - RPC_RESPONSE_STANDARD_NAME
  ignore_only:
    RPC_REQUEST_STANDARD_NAME:
      # `RequirePolicyTests` takes the `PolicyTests` themselves, and `Undrain` takes a `DrainRequest`.
      - proto/tandem/admin/v1/admin.proto
      # These services share one Rust module for each package, and many requests are batches or parts of a stream.
      - proto/tandem/internal
      - proto/tandem/raft
    # Zero has a meaning in these enums, which is stored in the log or sent by earlier releases.
    ENUM_ZERO_VALUE_SUFFIX:
      - proto/tandem/events/v1/objects.proto
      - proto/tandem/internal
    # Their enums are nested in messages, which scope the values.
    ENUM_VALUE_PREFIX:
      - proto/tandem/internal/v1/media.proto
      - proto/tandem/internal/v1/webrtc.proto
    # Its imports bring more files into the generated Rust module.
    IMPORT_USED:
      - proto/tandem/internal/v1/nodes.proto
breaking:
  # Code that clients have generated must still compile.
  use: [FILE]
  # No client generates code from these. tests/compatibility/proto checks only their encoding.
  ignore:
    - proto/tandem/events
    - proto/tandem/internal
    - proto/tandem/raft
