version: v2
modules:
  - path: proto
lint:
  use:
    - STANDARD
    - COMMENTS
  # Written by tools/generate/validate-proto.ts.
  ignore:
    - proto/buf
  # Brokers and controllers serve CallNode in their own packages, because the package selects the server's role in TLS.
  ignore_only:
    RPC_REQUEST_RESPONSE_UNIQUE:
      - proto/milena/broker/v1/broker_node.proto
      - proto/milena/controller/v1/node_relay.proto
breaking:
  use:
    - FILE
  ignore:
    - proto/buf
