# The storage that Pacemaker provides, and the guests that depend on it.
xvm_room(agent_cluster_storage
  SOURCES
    cluster_storage.cpp
    guard_stop.cpp
    guests_on_storage.cpp
    managed_guests.cpp
    symbolic_links.cpp
  LINKS xvm_agent_controller)
xvm_test(agent_cluster_storage_test
  SOURCES
    guests_on_storage_test.cpp
    symbolic_links_test.cpp
  LINKS xvm_agent_cluster_storage xvm_fakes_toolstack)
target_compile_definitions(agent_cluster_storage_test PRIVATE
  FAKE_XEN="$<TARGET_FILE:fake-xen>" XVM_TOOLSTACK="$<TARGET_FILE:xvm_toolstack>")
add_dependencies(agent_cluster_storage_test fake-xen xvm_toolstack)
