# Who wants to know of which changes. Pure: no Asio.
ww_library(ww_watch SOURCES client_watches.cpp delivery.cpp event_pool.cpp hub.cpp long_revision.cpp LINK ww_api ww_kv)
