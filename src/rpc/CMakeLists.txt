# Calls between members outside of Raft. kinds.hpp is pure, and needs no library.
ww_library(ww_rpc ASIO COLD SOURCES client.cpp dispatcher.cpp LINK ww_core ww_net_io)
