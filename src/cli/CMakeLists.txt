find_package(OpenSSL REQUIRED COMPONENTS SSL)

# The client commands. Pure: the command line, requests, answers and how they are shown.
ww_library(ww_cli_core
  # Those that include CLI11 come first, so that the release build compiles it once.
  SOURCES arguments.cpp common_flags.cpp data_flags.cpp etcdctl_arguments.cpp log_arguments.cpp secret_order.cpp
          api_json.cpp auth_text.cpp campaign_fsm.cpp doctor_report.cpp election_view.cpp etcdctl_fields.cpp etcdctl_json.cpp
          etcdctl_lines.cpp etcdctl_print.cpp output.cpp print.cpp protocol.cpp quoted_text.cpp scale_plan.cpp txn_text.cpp
          watch_fsm.cpp
  LINK ww_options ww_status)
# Beast's response parser is compiled with the reactor's Asio (one definition per executable); no socket of Asio is opened.
ww_reactor_library(ww_cli
  SOURCES access_commands.cpp call.cpp child_process.cpp client_commands.cpp connection.cpp doctor.cpp etcdctl_commands.cpp http.cpp
          http_stream.cpp input.cpp lease_keeper.cpp lock_command.cpp login.cpp membership.cpp tls.cpp wakeup.cpp watch_command.cpp watch_loop.cpp
  LINK ww_cli_core OpenSSL::SSL REACTOR_LINK ww_discovery_setup ww_net_io)
foreach(reactor ${WHITEWATER_REACTORS})
  target_compile_definitions(ww_cli_${reactor} PRIVATE WHITEWATER_VERSION="${PROJECT_VERSION}")
endforeach()

ww_library(ww_discover_core SOURCES discover_report.cpp LINK ww_cli_core ww_discovery)
ww_reactor_library(ww_discover SOURCES create_secret.cpp discover.cpp LINK ww_discover_core REACTOR_LINK ww_discovery_setup)

ww_library(ww_log_dump SOURCES entry_line.cpp log_dump.cpp LINK ww_cli_core ww_core_types ww_kv ww_log_io)

ww_library(ww_backup_arguments SOURCES backup_arguments.cpp LINK ww_backup ww_cli_core)
ww_library(ww_backup_commands
  SOURCES backup_commands.cpp continuous_backup.cpp force_new_cluster.cpp increment_source.cpp long_work.cpp restore_push.cpp
          snapshot_download.cpp snapshot_restore.cpp snapshot_status.cpp
  LINK ww_backup_arguments ww_restored_data Threads::Threads)
