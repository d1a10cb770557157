# Run by cpack: the package's version and maintainer. The version holds the time of the commit, so that apt takes a later
# build for an upgrade. SOURCE_DATE_EPOCH names another time. Outside of a clone it is the present.
if("$ENV{SOURCE_DATE_EPOCH}" STREQUAL "")
  execute_process(COMMAND git log -1 --format=%ct WORKING_DIRECTORY "${CMAKE_CURRENT_LIST_DIR}"
    OUTPUT_VARIABLE committed OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  if(NOT committed)
    string(TIMESTAMP committed "%s" UTC)
  endif()
  set(ENV{SOURCE_DATE_EPOCH} "${committed}")
endif()
string(TIMESTAMP stamp "%Y%m%d.%H%M%S" UTC)
string(APPEND CPACK_PACKAGE_VERSION "+${stamp}")
set(CPACK_PACKAGE_FILE_NAME "whitewater-${CPACK_PACKAGE_VERSION}-linux-${CPACK_WHITEWATER_PROCESSOR}")

# Whoever builds the package maintains it, and says so in Debian's usual variables.
set(CPACK_DEBIAN_PACKAGE_MAINTAINER "Local build <root@localhost>")
if(NOT "$ENV{DEBFULLNAME}" STREQUAL "" AND NOT "$ENV{DEBEMAIL}" STREQUAL "")
  set(CPACK_DEBIAN_PACKAGE_MAINTAINER "$ENV{DEBFULLNAME} <$ENV{DEBEMAIL}>")
endif()
