ww_test(test_status
  SOURCES absent_members_test.cpp doctor_test.cpp health_test.cpp member_table_test.cpp metrics_test.cpp placement_test.cpp server_metrics_test.cpp
          activity_test.cpp busy_clients_test.cpp damage_test.cpp overview_test.cpp slow_requests_test.cpp
  LINK ww_status TIMEOUT 60)
# Facts are written with the fields that a case is about; the rest keep their defaults.
target_compile_options(test_status_objects PRIVATE -Wno-missing-field-initializers -Wno-missing-designated-field-initializers)
