# Pure: no Asio. Of kv it needs the header of the request types alone.
ww_library(ww_api
  SOURCES absent_members.cpp admin.cpp auth.cpp base64.cpp doctor.cpp errors.cpp gateway_paths.cpp grpc_timeout.cpp health.cpp history.cpp json_gateway.cpp json_reader.cpp json_writer.cpp
          member_table.cpp message_size.cpp metrics.cpp outline.cpp placement.cpp request_reader.cpp response_writer.cpp router.cpp security.cpp server_metrics.cpp
          target.cpp utf8.cpp version.cpp
  LINK ww_base ww_json)
