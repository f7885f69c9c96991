# The storage under the guests: locks, late mounts, hangs, DRBD (model/storage decides).
xvm_room(agent_storage
  SOURCES
    boot_attempt.cpp
    boot_hindrance.cpp
    disk_writers.cpp
    drbd.cpp
    evacuation.cpp
    evacuation_lock.cpp
    guest_storage.cpp
    image_access.cpp
    mounts.cpp
    storage_advice.cpp
    storage_report.cpp
    store_watch.cpp
  LINKS xvm_agent_definitions)

xvm_test(agent_storage_test
  SOURCES
    boot_attempt_test.cpp
    boot_hindrance_test.cpp
    drbd_test.cpp
    evacuation_test.cpp
    storage_advice_test.cpp
    store_watch_test.cpp
    ${PROJECT_SOURCE_DIR}/model/storage/admin_lease_test.cpp
  LINKS xvm_agent_storage xvm_mock_hypervisor)
