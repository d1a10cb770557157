# Writes the one C++ file that holds the version and the commit, and leaves it untouched while both stay the same.
#   cmake -DSOURCE_DIR=... -DVERSION=... -DOUTPUT=... -P write_version.cmake
# OUTPUT.d names the files whose change can alter the commit, so that a build with nothing to do stays one.

function(git result)
  execute_process(COMMAND git --no-optional-locks -c core.quotePath=false ${ARGN} WORKING_DIRECTORY "${SOURCE_DIR}"
    OUTPUT_VARIABLE said OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  set(${result} "${said}" PARENT_SCOPE)
endfunction()

set(inputs "${CMAKE_CURRENT_LIST_FILE}")
set(commit "")
# Without this condition git would answer for a repository around an unpacked archive.
if(EXISTS "${SOURCE_DIR}/.git")
  git(commit rev-parse --quiet --verify HEAD)
endif()
if(commit)
  string(SUBSTRING "${commit}" 0 12 commit)
  git(changes status --porcelain --untracked-files=no)
  if(changes)
    string(APPEND commit "-dirty")
  endif()
  git(tracked ls-files)
  git(state rev-parse --git-path HEAD --git-path logs/HEAD --git-path index)
  string(REPLACE "\n" ";" paths "${state}\n${tracked}")
  foreach(path IN LISTS paths)
    cmake_path(ABSOLUTE_PATH path BASE_DIRECTORY "${SOURCE_DIR}")
    list(APPEND inputs "${path}")
  endforeach()
elseif("$Format:%H$" MATCHES "^[0-9a-f]+$")  # `git archive` fills this in, see .gitattributes
  string(SUBSTRING "${CMAKE_MATCH_0}" 0 12 commit)
elseif("$ENV{WHITEWATER_COMMIT}" MATCHES "^[0-9A-Za-z.+_-]+$")  # the Dockerfile sets it
  set(commit "${CMAKE_MATCH_0}")
else()
  set(commit unknown)
endif()

file(CONFIGURE OUTPUT "${OUTPUT}" @ONLY CONTENT [[
namespace whitewater::runtime {
const char* version_number() { return "@VERSION@"; }
const char* source_commit() { return "@commit@"; }
}
]])
set(rule "${OUTPUT}:" ${inputs})
list(TRANSFORM rule REPLACE " " "\\\\ ")
list(JOIN rule " " rule)
file(WRITE "${OUTPUT}.d" "${rule}\n")
