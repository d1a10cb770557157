# Installs the chart's alerts as a rule file for a plain Prometheus, and the chart's dashboard. The chart fills in the size of the cluster
# from its values. These rules count the scrape targets instead, so that one file fits every cluster.
set(chart_files "${PROJECT_SOURCE_DIR}/helm/whitewater/files")
if(NOT EXISTS "${chart_files}/alerts.yaml")
  return()  # The context of `docker build` lacks the chart.
endif()
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${chart_files}/alerts.yaml")

# If the job has no targets, for example because it has another name, one member counts as missing.
set(members "(count(up{SELECTOR}) or vector(1))")
# The number of voters is odd, and at most the default of max_voters.
set(voters "(2 * floor((clamp_max(${members}, 7) - 1) / 2) + 1)")

file(READ "${chart_files}/alerts.yaml" rules)
string(REGEX REPLACE "^(#[^\n]*\n)+" "" rules "${rules}")
string(REPLACE "\n  summary: " "\n  annotations:\n    summary: " rules "${rules}")
string(REPLACE " of MEMBERS members" " members" rules "${rules}")
string(REPLACE "MEMBERS" "scalar(${members})" rules "${rules}")
string(REPLACE "QUORUM" "scalar(floor(${members} / 2) + 1)" rules "${rules}")
string(REPLACE "LEARNERS" "scalar(${members} - ${voters})" rules "${rules}")
string(REPLACE "EARLIEST_BACKUP" "1" rules "${rules}")
string(REPLACE "SELECTOR" "job=\"whitewater\"" rules "${rules}")
file(WRITE "${CMAKE_CURRENT_BINARY_DIR}/alerts.yaml"
  "# Prometheus rules for one cluster, scraped as the job \"whitewater\". The manual's page on monitoring has the scrape configuration.\n"
  "groups:\n- name: whitewater\n  rules:\n")
string(REGEX REPLACE "([^\n]+)" "  \\1" rules "${rules}")
file(APPEND "${CMAKE_CURRENT_BINARY_DIR}/alerts.yaml" "${rules}")
install(FILES "${CMAKE_CURRENT_BINARY_DIR}/alerts.yaml" "${chart_files}/dashboard.json" DESTINATION share/whitewater)
