# etcd's messages in protobuf: the generated code, and the way from it to the services' types.
ww_library(ww_grpc_messages
  SOURCES auth_messages.cpp grpc_messages.cpp lock_messages.cpp long_messages.cpp message_parts.cpp
  LINK ww_api ww_proto)

# From HTTP and gRPC to the services and back, and the operator's pages.
ww_reactor_library(ww_gateway
  SOURCES client_presence.cpp commit_probe.cpp grpc_call.cpp grpc_gateway.cpp grpc_health.cpp grpc_range.cpp grpc_reflection.cpp
          grpc_watch.cpp gzip.cpp http_gateway.cpp json_calls.cpp json_range.cpp json_stream.cpp stages.cpp
  LINK fmt::fmt ww_grpc_messages ww_status ZLIB::ZLIB
  REACTOR_LINK ww_service)
