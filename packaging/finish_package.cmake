# Run by cpack between the installation and the packing: adds what only this kind of package has.
if(CPACK_GENERATOR STREQUAL "DEB")
  execute_process(COMMAND_ERROR_IS_FATAL ANY COMMAND "${CMAKE_CURRENT_LIST_DIR}/debian/finish"
    "${CPACK_TEMPORARY_DIRECTORY}" "${CPACK_PACKAGE_VERSION}" "${CPACK_DEBIAN_PACKAGE_MAINTAINER}")
else()
  execute_process(COMMAND_ERROR_IS_FATAL ANY COMMAND "${CMAKE_CURRENT_LIST_DIR}/archive/bundle" "${CPACK_TEMPORARY_DIRECTORY}")
endif()
