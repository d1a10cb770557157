find_package(OpenSSL REQUIRED COMPONENTS SSL)

# Pure: frames, messages, handshake, protocol sniffing, send queue, snapshot transfer's decisions, HTTP text. No Asio.
ww_library(ww_net
  SOURCES client_share.cpp operator_reserve.cpp port_policy.cpp sniff.cpp
          http/message.cpp
          peer/frame.cpp peer/frame_batch.cpp peer/handshake.cpp peer/handshake_codec.cpp peer/message_codec.cpp
          peer/run_table.cpp peer/send_queue.cpp peer/snapshot_fsm.cpp peer/snapshot_message.cpp
  LINK ww_base ww_core_types PkgConfig::LZ4)

# Contexts of TLS, keys and certificates. OpenSSL, but no Asio.
ww_library(ww_tls SOURCES certificate_rules.cpp keys.cpp member_tls.cpp revocations.cpp server_tls.cpp tls_context.cpp tls_review.cpp LINK ww_sha256 OpenSSL::SSL)

# The launcher's question whether io_uring may be used here. No Asio, but system calls.
ww_library(ww_net_probe SOURCES reactor_probe.cpp LINK PkgConfig::LIBURING)

# Beast's HTTP parser, for the reactor and for the blocking client. Of Asio it needs the type of a buffer alone.
ww_library(ww_http_parser SOURCES beast_sources.cpp http/parser.cpp LINK ww_net)

# Everything on the reactor.
ww_library(ww_net_io ASIO
  SOURCES asio_ssl_sources.cpp event.cpp launcher.cpp listen.cpp listener.cpp mailbox.cpp pacer.cpp reactor.cpp reception.cpp
          silent_connections.cpp socket_util.cpp stream.cpp task_group.cpp timeout.cpp tls_engine.cpp turn_meter.cpp watchdog.cpp
          worker_thread.cpp
          http/client.cpp http/local_door.cpp http/parted_answer.cpp http/server.cpp
          http2/connection.cpp http2/frame_buffer.cpp http2/http_bridge.cpp http2/reconnects.cpp http2/server.cpp http2/stream.cpp
          peer/frame_stream.cpp peer/peer_acceptor.cpp peer/peer_dial.cpp peer/peer_link.cpp peer/snapshot_receiver.cpp
          peer/snapshot_sender.cpp
  LINK ww_http_parser ww_net_probe ww_tls PkgConfig::NGHTTP2 Threads::Threads)

# The client of gRPC, which only a standby needs.
ww_library(ww_grpc_channel ASIO COLD SOURCES http2/grpc_channel.cpp LINK ww_net_io)
# What depends on Asio's backend. The client's connection is here because Asio's ssl::stream holds timers.
foreach(reactor ${WHITEWATER_REACTORS})
  add_library(ww_reactor_${reactor} OBJECT
    http/client_connection.cpp backend/descriptor.cpp backend/socket.cpp backend/timer.cpp backend/asio_sources.cpp)
  ww_common(ww_reactor_${reactor})
  target_compile_definitions(ww_reactor_${reactor} PRIVATE ${WHITEWATER_${reactor}_DEFINITIONS})
  target_link_libraries(ww_reactor_${reactor} PUBLIC ww_net_io PkgConfig::LIBURING)
endforeach()
