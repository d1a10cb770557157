# What `cmake --install` installs, and the packages that CPack makes of it.
# The programs find each other in one folder. Only `whitewater` gets into PATH, so a real etcd is never hidden.
set(programs etcd)
foreach(target whitewater-epoll whitewater)
  if(TARGET ${target})
    list(APPEND programs ${target})
    set(main_program ${target})
  endif()
endforeach()
install(TARGETS ${programs} RUNTIME DESTINATION libexec/whitewater)

# Installs a link NAME in the folder DESTINATION.
function(ww_install_link name target destination)
  file(MAKE_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}/links/${destination}")
  file(CREATE_LINK "${target}" "${CMAKE_CURRENT_BINARY_DIR}/links/${destination}/${name}" SYMBOLIC)
  install(FILES "${CMAKE_CURRENT_BINARY_DIR}/links/${destination}/${name}" DESTINATION ${destination})
endfunction()
ww_install_link(whitewater ../libexec/whitewater/whitewater bin)
if(NOT TARGET whitewater)
  ww_install_link(whitewater whitewater-epoll libexec/whitewater)
endif()

# Installs as NAME what `whitewater ARGUMENT...` prints.
function(ww_install_output name destination)
  set(file "${CMAKE_CURRENT_BINARY_DIR}/${name}")
  add_custom_command(OUTPUT "${file}" COMMAND ${main_program} ${ARGN} > "${file}" DEPENDS ${main_program} VERBATIM)
  install(FILES "${file}" DESTINATION ${destination})
  set(printed ${printed} "${file}" PARENT_SCOPE)
endfunction()
ww_install_output(whitewater.1 share/man/man1 manual)
ww_install_output(whitewater.bash share/bash-completion/completions completion bash)
ww_install_output(_whitewater share/zsh/site-functions completion zsh)
ww_install_output(whitewater.fish share/fish/vendor_completions.d completion fish)
# All that is installed, without tests and benchmarks.
add_custom_target(product ALL DEPENDS ${programs} ${printed})

install(FILES whitewater.service whitewater-backup.service DESTINATION lib/systemd/system)
install(FILES whitewater.sysusers DESTINATION lib/sysusers.d RENAME whitewater.conf)
install(FILES config.json DESTINATION share/whitewater)
include(monitoring.cmake)
# Messages refer to the manual. The context of `docker build` lacks it.
install(FILES ../README.md ../CHANGELOG.md ../LICENSE DESTINATION share/doc/whitewater OPTIONAL)
install(DIRECTORY ../docs DESTINATION share/doc/whitewater OPTIONAL)

set(CPACK_GENERATOR DEB TGZ)
set(CPACK_SOURCE_GENERATOR "")
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_STRIP_FILES ON)
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "replicated, linearizable key-value store with etcd's API")
set(CPACK_PACKAGE_DESCRIPTION "Whitewater speaks etcd's v3 API over gRPC and HTTP/JSON. Its members find
each other and form their cluster by themselves.

The service is not started by the installation, and serves loopback only
until it is configured. It can be installed beside etcd.")
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
set(CPACK_PROJECT_CONFIG_FILE "${CMAKE_CURRENT_SOURCE_DIR}/name_package.cmake")
set(CPACK_PRE_BUILD_SCRIPTS "${CMAKE_CURRENT_SOURCE_DIR}/finish_package.cmake")
set(CPACK_WHITEWATER_PROCESSOR "${CMAKE_SYSTEM_PROCESSOR}")
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_COMPRESSION_TYPE xz)
set(CPACK_DEBIAN_PACKAGE_SECTION database)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_DEPENDS "systemd | systemd-standalone-sysusers | systemd-sysusers")
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "ca-certificates, etcd-client")
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA conffiles postinst prerm postrm)
list(TRANSFORM CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA PREPEND "${CMAKE_CURRENT_SOURCE_DIR}/debian/")
include(CPack)
