# DWARF 5 has checksums of the files that CMake generates. Those hold the path of the clone, which would so reach the build id.
add_compile_options("$<$<CONFIG:Release>:SHELL:-gdwarf-4 -g1>")

# In the order of the layers: each folder may use those above it (tools/check_layers.py checks the includes, the linker
# the rest).
set(WHITEWATER_FOLDERS base core log kv backup replica repair net rpc discovery founding api ui status auth watch service gateway options runtime cluster standby client undo cli etcd server)
foreach(folder ${WHITEWATER_FOLDERS})
  add_subdirectory(${folder})
endforeach()
set(WHITEWATER_FOLDERS ${WHITEWATER_FOLDERS} PARENT_SCOPE)
foreach(folder ${WHITEWATER_PROFILED_FOLDERS})
  get_directory_property(targets DIRECTORY ${folder} BUILDSYSTEM_TARGETS)
  set_property(TARGET ${targets} APPEND PROPERTY COMPILE_OPTIONS ${WHITEWATER_PROFILE_OPTIONS})
endforeach()
