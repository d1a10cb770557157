# How empty members become one cluster. No Asio.
ww_library(ww_founding COLD
  SOURCES advice.cpp bootstrap.cpp bootstrap_messages.cpp evaluate.cpp founders.cpp founding_fsm.cpp heard.cpp infer.cpp
    names.cpp peer_book.cpp phases.cpp rivals.cpp
  LINK ww_discovery ww_sha256)
