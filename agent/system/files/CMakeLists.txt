# Files that are replaced whole, locks between processes, and what is written into them.
xvm_room(agent_files
  SOURCES
    ascii_json.cpp
    atomic_file.cpp
    content_hash.cpp
    node_lock.cpp
    wall_time.cpp
  LINKS xvm_agent_process xvm_json fmt::fmt)
xvm_test(agent_files_test
  SOURCES
    atomic_file_test.cpp
    node_lock_test.cpp
  LINKS xvm_agent_files xvm_injected_fault)

add_library(xvm_injected_fault STATIC testing/injected_fault.cpp)
target_link_libraries(xvm_injected_fault PRIVATE xvm_build)
