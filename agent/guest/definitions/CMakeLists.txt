# Versions of a guest's definition on real hypervisors and stores (model/definitions decides).
find_package(GnuTLS REQUIRED)
xvm_room(agent_definitions
  SOURCES
    announcement.cpp
    backing_chain.cpp
    boot_veto.cpp
    census.cpp
    cluster_notice.cpp
    delivery.cpp
    disk_images.cpp
    domain_file.cpp
    domain_look.cpp
    firmware_census.cpp
    firmware_file.cpp
    firmware_hand_over.cpp
    firmware_inquiry.cpp
    firmware_keeper.cpp
    firmware_removal.cpp
    firmware_store.cpp
    foreign_firmware.cpp
    keeper.cpp
    libvirt_files.cpp
    plain_export.cpp
    qcow2_header.cpp
    quarantine.cpp
    review.cpp
    storage_inspection.cpp
    stored_version.cpp
    superseded_firmware.cpp
    tpm_format.cpp
    unapplied_edits.cpp
    version_directory.cpp
    version_secret.cpp
  LINKS xvm_model xvm_records xvm_agent_config xvm_agent_hypervisor xvm_agent_process
        xvm_agent_store pugixml::pugixml fmt::fmt Threads::Threads GnuTLS::GnuTLS)

xvm_test(agent_definitions_test
  SOURCES
    backing_chain_test.cpp
    disk_images_test.cpp
    domain_file_test.cpp
    firmware_keeper_test.cpp
    keeper_test.cpp
    libvirt_files_test.cpp
    released_formats_test.cpp
    review_test.cpp
    storage_inspection_test.cpp
  LINKS xvm_agent_definitions xvm_mock_hypervisor)
target_compile_definitions(agent_definitions_test PRIVATE
  XVM_CIBADMIN_FAKE="$<TARGET_FILE:cibadmin_fake>" XVM_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
add_dependencies(agent_definitions_test cibadmin_fake)

xvm_fuzzed(xvm_agent_definitions)
xvm_fuzzer(stored_texts SECONDS 2 SEEDS ${PROJECT_SOURCE_DIR}/agent/package/records/versions-1
  SOURCES stored_texts_fuzz.cpp LINKS xvm_agent_definitions)
