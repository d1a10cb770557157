# What an operator sees of a member. Pure: no Asio.
ww_library(ww_status
  SOURCES absent_members.cpp activity.cpp busy_clients.cpp call_samples.cpp damage_findings.cpp damage_reports.cpp doctor.cpp door.cpp fields.cpp
          health.cpp history.cpp member_findings.cpp member_stats.cpp member_table.cpp metrics.cpp overview.cpp placement.cpp quotas.cpp
          router.cpp security.cpp server_metrics.cpp sickness_findings.cpp slow_requests.cpp standby.cpp standby_findings.cpp top.cpp
  LINK fmt::fmt ww_api ww_ui)
