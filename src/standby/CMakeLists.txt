# A cluster that follows a source, and takes over from it. Pure: the decisions.
ww_library(ww_standby COLD
  SOURCES census/findings.cpp census/holders.cpp census/readers.cpp census/writers.cpp
          comparison.cpp follow_fsm.cpp forwarded_calls.cpp forwarding.cpp guard_fsm.cpp kept_leases.cpp leader_check.cpp leader_fsm.cpp
          leader_promotion.cpp load_plan.cpp member_messages.cpp source_contact.cpp source_copies.cpp source_facts.cpp steps.cpp
  LINK ww_backup ww_status)

ww_library(ww_standby_io ASIO COLD
  SOURCES source/connection.cpp source/link.cpp source/members.cpp source/polls.cpp source/requests.cpp source/watch.cpp
          loop/forwarder.cpp loop/leader_loop.cpp loop/member.cpp loop/proposer.cpp loop/source_snapshot.cpp
  LINK ww_cluster_io ww_grpc_channel ww_standby)
