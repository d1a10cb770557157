add_subdirectory(proto)

# Pure: no Asio. Of kv it needs the headers of the request types alone.
ww_library(ww_api
  SOURCES descriptors.cpp errors.cpp grpc_timeout.cpp http_routes.cpp message_size.cpp outline.cpp protobuf_log.cpp
          request.cpp response.cpp target.cpp version.cpp watch.cpp
          json/base64.cpp json/decoder.cpp json/encoder.cpp json/event_cache.cpp json/reader.cpp json/writer.cpp
  LINK ww_base ww_json ww_proto)

# Apart, because it reads the store's records, which clients do not link.
ww_library(ww_api_pairs SOURCES encoded_pairs.cpp LINK ww_api ww_kv)
