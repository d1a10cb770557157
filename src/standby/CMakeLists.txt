# A cluster that follows a source, and takes over from it. Pure: the decisions.
ww_library(ww_standby COLD
  SOURCES comparison.cpp follow_fsm.cpp forwarding.cpp leader_fsm.cpp leader_promotion.cpp load_plan.cpp member_messages.cpp
          other_clients.cpp source_facts.cpp steps.cpp
  LINK ww_backup ww_status)

ww_library(ww_standby_io ASIO COLD
  SOURCES source/link.cpp source/polls.cpp source/requests.cpp
          loop/forwarder.cpp loop/leader_loop.cpp loop/member.cpp loop/proposer.cpp loop/source_snapshot.cpp
  LINK ww_cluster_io ww_grpc_channel ww_standby)
