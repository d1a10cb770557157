# The API as a blocking client sees it. It has no reactor, so that it is compiled once.
ww_library(ww_client COLD
  SOURCES login.cpp messages.cpp call.cpp connection.cpp grpc.cpp http.cpp http_stream.cpp message_stream.cpp request.cpp
          response_parser.cpp tls.cpp wakeup.cpp
  LINK ww_http_parser ww_options ww_proto ww_status ww_tls PkgConfig::NGHTTP2 Threads::Threads)
