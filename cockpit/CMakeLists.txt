# The page in Cockpit, a package of its own: the targets cockpit-deb and cockpit-rpm. They write to
# cockpit/ of the build directory, because scripts take any package at its top for the agent's.
foreach(kind deb rpm)
  add_custom_target(cockpit-${kind}
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/package/pack.sh ${kind} ${PROJECT_VERSION}
            ${CMAKE_CURRENT_BINARY_DIR}
    VERBATIM USES_TERMINAL)
endforeach()

add_test(NAME cockpit.page COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/tests/page_test.js)

xvm_lab_test(lab.cockpit TIMEOUT_S 1800
  COMMAND cockpit/tests/cockpit_test.sh
  INPUTS ${xvm_cluster} cockpit/package cockpit/page cockpit/tests LICENSE)
xvm_lab_test(lab.cockpit.debian13 TIMEOUT_S 2400
  COMMAND cockpit/tests/cockpit_test.sh --system debian13
  INPUTS ${xvm_cluster} ci/debian13 ci/install cockpit/package cockpit/page cockpit/tests LICENSE)
