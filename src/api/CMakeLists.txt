add_subdirectory(proto)

# Pure: no Asio. Of kv it needs the header of the request types alone.
ww_library(ww_api
  SOURCES admin.cpp auth.cpp errors.cpp gateway_paths.cpp grpc_timeout.cpp json_gateway.cpp message_size.cpp outline.cpp
          request_reader.cpp response_writer.cpp target.cpp version.cpp 
          descriptors.cpp json/base64.cpp json/decoder.cpp json/encoder.cpp json/reader.cpp json/writer.cpp
  LINK ww_base ww_json ww_proto)
