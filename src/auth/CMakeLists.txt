# How a client proves who it is: passwords and tokens. No Asio.
ww_library(ww_auth SOURCES jwt.cpp password.cpp tokens.cpp LINK ww_api ww_tls PkgConfig::XCRYPT)
