# From HTTP and gRPC to service::Boundary and back. It links no service.
ww_library(ww_gateway ASIO
  SOURCES context.cpp grpc/call.cpp grpc/gateway.cpp grpc/gzip.cpp grpc/reflection.cpp
          http/client_presence.cpp http/gateway.cpp http/json_body.cpp http/json_stream.cpp
  LINK fmt::fmt ww_status ZLIB::ZLIB ww_net_io)
