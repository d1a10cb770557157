# A program that is started like etcd. In a folder of its own, so that it hides no real etcd from whoever has `bin` in PATH.
ww_library(ww_etcd COLD SOURCES config_file.cpp corruption_checks.cpp flags.cpp listeners.cpp logging.cpp members.cpp settings.cpp sources.cpp
                                translate.cpp values.cpp
  LINK ww_json ww_option_values PkgConfig::YAML_CPP)
add_executable(etcd auto_tls.cpp data_directory.cpp main.cpp)
ww_common(etcd)
target_link_libraries(etcd PRIVATE ww_api ww_backup_io ww_etcd ww_etcd_data ww_tls)
set_target_properties(etcd PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/compat")
