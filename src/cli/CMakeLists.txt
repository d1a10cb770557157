# The commands. None links a reactor, so they are compiled once.
ww_library(ww_cli COLD
  SOURCES parser.cpp ask.cpp child_process.cpp client_flags.cpp command.cpp commands.cpp discover_report.cpp doctor_report.cpp
          input.cpp local_commands.cpp output.cpp print.cpp quoted_text.cpp scale_plan.cpp stop.cpp entry_line.cpp log_commands.cpp
          long_work.cpp completion.cpp help_commands.cpp man_page.cpp release_commands.cpp restore_record.cpp
          access_commands.cpp campaign_fsm.cpp data_flags.cpp election_view.cpp etcdctl_print.cpp kv_commands.cpp lease_commands.cpp
          lease_keeper.cpp lock_commands.cpp membership_commands.cpp status_commands.cpp txn_text.cpp watch_commands.cpp watch_fsm.cpp
          watch_loop.cpp snapshot_download.cpp check_commands.cpp check_fsm.cpp
          fitted_table.cpp quota_commands.cpp quota_table.cpp standby_commands.cpp standby_report.cpp top_commands.cpp top_report.cpp
          backup_commands.cpp continuous_backup.cpp force_new_cluster.cpp increment_source.cpp restore_push.cpp
          snapshot_keeper.cpp snapshot_restore.cpp snapshot_status.cpp snapshot_verification.cpp
          undo/commands.cpp undo/diff.cpp undo/history.cpp undo/plan_report.cpp undo/plan_run.cpp undo/session.cpp undo/undo.cpp
          undo/wording.cpp keys/commands.cpp keys/del.cpp keys/edit.cpp keys/ls.cpp keys/transfer.cpp
  LINK ww_backup ww_client ww_core_types ww_kv ww_log_io ww_restored_data ww_undo_io ww_version)

# The two that ask DNS or the Kubernetes API as a member does. main() hands them to the table.
ww_library(ww_discover ASIO COLD SOURCES create_secret.cpp discover.cpp LINK ww_cli ww_discovery_setup)
