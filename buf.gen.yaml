version: v2
clean: true
inputs:
  - directory: proto
    paths: [proto/milena]
  # Pinned npm packages carry the protos of Google and gRPC; they are compiled from there, not copied into git.
  - directory: node_modules/google-proto-files
    paths:
      - node_modules/google-proto-files/google/rpc/status.proto
      - node_modules/google-proto-files/google/rpc/error_details.proto
  - directory: node_modules/grpc-health-check/proto
  - directory: node_modules/@grpc/reflection/build/proto
    paths:
      - node_modules/@grpc/reflection/build/proto/grpc/reflection
plugins:
  - local: [node, node_modules/@bufbuild/protoc-gen-es/bin/protoc-gen-es]
    out: libs/format/proto/src/gen
    opt:
      - target=ts
      - import_extension=none
      - rewrite_imports=./buf/validate/**/*_pb.js:@bufbuild/protovalidate/gen
