# The package SUNWscxvm of the 2008 design (section 12): what is installed (packages.cmake makes a
# .deb and an .rpm of it).
set(root opt/SUNWscxvm)
set(programs control_xvm ocf_guest ppkssh xvm xvm_toolstack xvm_register)

# One package for every distribution: a node brings libvirt, libc and libgcc, all else is in the
# programs. The static libgcc would need glibc 2.35. The sanitizers want their own.
if(NOT XVM_SANITIZE)
  add_library(xvm_bundled OBJECT fmt_inside.cpp glibc_additions.cpp)
  target_link_libraries(xvm_bundled PRIVATE fmt::fmt)
  target_include_directories(xvm_bundled PRIVATE ${PROJECT_SOURCE_DIR})
  xvm_harden(xvm_bundled)
  if(NOT XVM_SHIPPED)
    target_compile_options(xvm_bundled PRIVATE -Og)
  endif()
  foreach(program ${programs})
    target_link_libraries(${program} PRIVATE xvm_bundled)
    target_link_options(${program} PRIVATE -static-libstdc++ LINKER:--as-needed)
  endforeach()
endif()

# Whoever builds with a narrow umask packs readable folders all the same.
set(CMAKE_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS
  OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)

install(TARGETS control_xvm ppkssh xvm xvm_toolstack RUNTIME DESTINATION ${root}/bin)
install(TARGETS xvm_register RUNTIME DESTINATION ${root}/util)
# Where Pacemaker looks for ocf:ha-xvm:guest.
install(TARGETS ocf_guest RUNTIME DESTINATION usr/lib/ocf/resource.d/ha-xvm)
install(PROGRAMS ocf/reservation DESTINATION usr/lib/ocf/resource.d/ha-xvm)
install(PROGRAMS ocf/guard DESTINATION usr/lib/ocf/resource.d/xvm-internal)
install(PROGRAMS bin/drbd-hook bin/nfs-locks DESTINATION ${root}/bin)
install(FILES bin/functions DESTINATION ${root}/bin)
install(FILES etc/config etc/debug etc/SUNW.xvm etc/SUNW.xvm.sungds DESTINATION ${root}/etc)
install(FILES xvm_config DESTINATION ${root}/util)
install(FILES ${PROJECT_SOURCE_DIR}/LICENSE DESTINATION ${root})
set(docs ${PROJECT_SOURCE_DIR}/docs)
install(FILES ${PROJECT_SOURCE_DIR}/CHANGELOG.md DESTINATION usr/share/doc/sunwscxvm)
install(FILES debian/copyright ${docs}/operations.md ${docs}/performance.md
  ${docs}/coming-from-virtualdomain.md DESTINATION usr/share/doc/sunwscxvm)
install(DIRECTORY ${docs}/manual DESTINATION usr/share/doc/sunwscxvm)
# Examples for Prometheus and Grafana.
install(FILES monitoring/ha-xvm.rules.yml monitoring/ha-xvm.html monitoring/grafana-dashboard.json
  DESTINATION usr/share/doc/sunwscxvm/monitoring)
install(PROGRAMS events/mail events/webhook DESTINATION usr/share/doc/sunwscxvm/events)
install(FILES completion/xvm DESTINATION usr/share/bash-completion/completions)

# systemd's order at boot and at shutdown, and our services, which come with Pacemaker.
set(units usr/lib/systemd/system)
install(FILES systemd/ha-xvm.service systemd/ha-xvm-guests.service systemd/ha-xvm-autostart.service
  systemd/ha-xvm-metrics.service systemd/ha-xvm-metrics.timer
  systemd/ha-xvm-rehearsal.service systemd/ha-xvm-rehearsal.timer DESTINATION ${units})
foreach(ordered pacemaker pacemaker_remote ha-xvm ha-xvm-guests)
  install(FILES systemd/50-ha-xvm.conf DESTINATION ${units}/${ordered}.service.d)
endforeach()
foreach(cluster pacemaker pacemaker_remote)
  install(FILES systemd/60-ha-xvm-holds.conf DESTINATION ${units}/${cluster}.service.d)
endforeach()
file(MAKE_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/links)
foreach(service ha-xvm ha-xvm-guests)
  set(link ${CMAKE_CURRENT_BINARY_DIR}/links/${service}.service)
  file(CREATE_LINK ../${service}.service ${link} SYMBOLIC)
  foreach(cluster pacemaker pacemaker_remote)
    install(FILES ${link} DESTINATION ${units}/${cluster}.service.wants)
  endforeach()
endforeach()
set(link ${CMAKE_CURRENT_BINARY_DIR}/links/ha-xvm-autostart.service)
file(CREATE_LINK ../ha-xvm-autostart.service ${link} SYMBOLIC)
foreach(starter libvirtd virtqemud virtxend libvirt-guests xendomains)
  install(FILES ${link} DESTINATION ${units}/${starter}.service.wants)
endforeach()

# xvm_package_link(FILE FOLDER): FILE of the package is found in FOLDER too.
function(xvm_package_link file folder)
  get_filename_component(name ${file} NAME)
  set(links ${CMAKE_CURRENT_BINARY_DIR}/links/${folder})
  file(MAKE_DIRECTORY ${links})
  file(CREATE_LINK /${root}/${file} ${links}/${name} SYMBOLIC)
  install(FILES ${links}/${name} DESTINATION ${folder})
endfunction()

foreach(page control_xvm.8 ppkssh.8 xvm.8 xvm_register.8 xvm_config.5 ocf_ha-xvm_guest.7)
  string(REGEX REPLACE ".*\\." "man" section ${page})
  install(FILES man/${page} DESTINATION ${root}/man/${section})
  xvm_package_link(man/${section}/${page} usr/share/man/${section})
endforeach()
# What people type is found without a path; what only root can use, where root looks.
xvm_package_link(bin/xvm usr/bin)
xvm_package_link(bin/control_xvm usr/sbin)
xvm_package_link(bin/ppkssh usr/sbin)
xvm_package_link(util/xvm_register usr/sbin)

include(packages.cmake)

# The four functions in every shell that is here, over a control_xvm that records its arguments.
add_test(NAME package.functions COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/functions_test.sh)

add_test(NAME package.stop_timeout COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/ocf/stop_timeout_test.sh)

add_test(NAME package.drbd_hook COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/drbd_hook_test.sh)

add_test(NAME package.nfs_locks COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/nfs_locks_test.sh)

# The examples ask for metrics that there are, and Prometheus takes them.
add_test(NAME package.monitoring COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/monitoring_test.sh)
set_tests_properties(package.monitoring PROPERTIES SKIP_RETURN_CODE 3)

# One program: manual pages against the code, records of older formats.
xvm_test(agent_package_test SOURCES manual_test.cpp records_test.cpp LINKS xvm_agent_control)
target_compile_definitions(agent_package_test PRIVATE XVM_SOURCE_DIR="${PROJECT_SOURCE_DIR}")

xvm_test(agent_problem_alerts_test SOURCES problem_alerts_test.cpp
  LINKS xvm_agent_service xvm_agent_status)
target_compile_definitions(agent_problem_alerts_test PRIVATE XVM_SOURCE_DIR="${PROJECT_SOURCE_DIR}")

xvm_fuzzed(xvm_records)
xvm_fuzzer(records SECONDS 3 SEEDS ${CMAKE_CURRENT_SOURCE_DIR}/records
  SOURCES records_fuzz.cpp LINKS xvm_agent_control)
