# The administrative store and the node-local state on real file systems.
if(NOT TARGET xvm_records)
  add_subdirectory(${PROJECT_SOURCE_DIR}/model/records ${CMAKE_CURRENT_BINARY_DIR}/records)
endif()

xvm_room(agent_store
  SOURCES
    admin_folder.cpp
    claim_migration.cpp
    cluster_record.cpp
    definition_files.cpp
    former_guests.cpp
    local_folder.cpp
    node_record.cpp
    node_version.cpp
  LINKS xvm_records xvm_agent_crm xvm_agent_process pugixml::pugixml fmt::fmt)
target_compile_definitions(xvm_agent_store PRIVATE XVM_VERSION="${PROJECT_VERSION}")

# ci/tests/pacemaker/no_shared_folder_test.sh runs it on real nodes.
xvm_test(agent_store_test OPTIMISED
  SOURCES
    admin_folder_test.cpp
    claim_migration_test.cpp
    cluster_record_test.cpp
    definition_files_test.cpp
    local_folder_test.cpp
    node_record_test.cpp
    two_writers_test.cpp
  LINKS xvm_agent_store xvm_injected_fault
  INPUTS tests/attrd_fake tests/cibadmin_fake)

add_executable(cibadmin_fake testing/cibadmin_fake.cpp)
target_link_libraries(cibadmin_fake PRIVATE xvm_build pugixml::pugixml)
set_target_properties(cibadmin_fake PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
target_compile_definitions(agent_store_test PRIVATE
  XVM_CIBADMIN_FAKE="$<TARGET_FILE:cibadmin_fake>" XVM_ATTRD_FAKE="$<TARGET_FILE:attrd_fake>"
  XVM_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
add_executable(attrd_fake testing/attrd_fake.cpp)
target_link_libraries(attrd_fake PRIVATE xvm_build)
set_target_properties(attrd_fake PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
add_dependencies(agent_store_test cibadmin_fake attrd_fake)

xvm_fuzzer(node_record SECONDS 2 SOURCES node_record_fuzz.cpp LINKS xvm_agent_store)
