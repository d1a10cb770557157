# The flags of OpenSSF's Compiler Options Hardening Guide. docs/decisions/0029-release.md has their cost, and
# test/package/test_contents.py finds them in the packaged programs.

# An index beyond the end of a container, or the value of an empty optional, ends the process.
add_compile_definitions(_GLIBCXX_ASSERTIONS)
add_compile_options(-Wformat=2 -Wimplicit-fallthrough)

# Only executables get -pie. With that option, the newest GCC links a shared module as a program, and misses its main().
add_link_options("$<$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>:-pie>" "LINKER:-z,relro,-z,now,-z,noexecstack,--as-needed")
add_compile_options(-fPIE)

# The rest would hide from a sanitizer the faults that it is there to find.
if(WHITEWATER_SANITIZER OR WHITEWATER_FUZZ)
  return()
endif()
add_compile_options("SHELL:-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=3" -fstrict-flex-arrays=3
  -fstack-protector-strong -fstack-clash-protection -ftrivial-auto-var-init=zero
  -fno-delete-null-pointer-checks -fno-strict-overflow -fno-strict-aliasing)
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  add_compile_options(-fcf-protection=full)
elseif(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
  # Without BTI: clang 19 does not mark the handlers of exceptions as targets of branches, and the unwinder of GCC 14 branches to them.
  # On a processor with BTI the first exception would end the process (LLVM's issue 149267).
  add_compile_options(-mbranch-protection=pac-ret)
endif()
