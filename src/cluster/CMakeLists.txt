# How the members of a formed cluster go on: who joins, votes and leaves. Pure decisions and messages.
ww_library(ww_cluster COLD
  SOURCES autopilot_fsm.cpp bootstrap_fsm.cpp closure_fsm.cpp lease_message.cpp leave_fsm.cpp membership_history.cpp removal_fsm.cpp removal_message.cpp
          member_attributes.cpp member_messages.cpp membership_fsm.cpp roll_call_fsm.cpp usage_message.cpp
  LINK ww_founding ww_replica ww_status)

ww_library(ww_cluster_io ASIO COLD
  SOURCES bootstrap_loop.cpp data_place.cpp farewell.cpp introduction.cpp lease_questions.cpp membership.cpp removals.cpp
          attribute_exchange.cpp feature_gate.cpp kept_places.cpp
  LINK ww_cluster ww_rpc ww_runtime)
