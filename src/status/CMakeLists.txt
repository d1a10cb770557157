# What an operator sees of a member. Pure: no Asio.
ww_library(ww_status
  SOURCES absent_members.cpp doctor.cpp health.cpp history.cpp member_table.cpp metrics.cpp placement.cpp router.cpp security.cpp
          server_metrics.cpp
  LINK ww_api)
