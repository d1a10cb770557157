# The cluster page. Its files are compiled into the executable.
foreach(file page.html page.css page.js plot.js icon.svg)
  string(MAKE_C_IDENTIFIER "whitewater_ui_${file}" name)
  ww_embed("${CMAKE_CURRENT_SOURCE_DIR}/${file}" ${name} "${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp")
  list(APPEND embedded "${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp")
endforeach()
ww_library(ww_ui COLD SOURCES files.cpp ${embedded})
