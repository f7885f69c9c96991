xvm_test(model_attendance_test
  SOURCES
    errand_test.cpp hold_test.cpp permission_test.cpp post_copy_test.cpp pulse_test.cpp
    wish_test.cpp
  LINKS xvm_records)
