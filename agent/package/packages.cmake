# What agent/package/CMakeLists.txt installs, as a .deb and as an .rpm:
#   cmake --build --preset release --target deb      -> build/release/SUNWscxvm_VERSION_amd64.deb
#   cmake --build --preset release --target rpm      -> build/release/sunwscxvm-VERSION-1.x86_64.rpm
# `cpack -G DEB -B FOLDER` in the build folder packs programs that are built already.
set(CPACK_PACKAGE_NAME SUNWscxvm)
set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGING_INSTALL_PREFIX /)
set(CPACK_PACKAGE_CONTACT "The authors of ha-xvm <ha-xvm@localhost>")
set(CPACK_PACKAGE_VENDOR "The authors of ha-xvm")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY
  "high-availability resource agent for KVM and Xen virtual machines")
set(CPACK_PACKAGE_DESCRIPTION
"ha-xvm provides the Pacemaker resource agent ocf:ha-xvm:guest, which starts, stops,
monitors and live-migrates guests of libvirt (KVM, Xen) or of the Xen toolstack.
It can replace VirtualDomain, and also supports Open HA Cluster and Solaris
Cluster (GDS). The cluster must have working fencing.
The files are installed in /opt/SUNWscxvm. Start with xvm(8).")
set(CPACK_STRIP_FILES ON)
set(CPACK_PACKAGE_RELOCATABLE OFF)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS ${CMAKE_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS})

# A Debian package's name is lower case, which the tools demand; the file has the design's name.
set(CPACK_DEBIAN_PACKAGE_NAME sunwscxvm)
find_program(XVM_DPKG dpkg)
if(XVM_DPKG)
  execute_process(COMMAND ${XVM_DPKG} --print-architecture OUTPUT_VARIABLE architecture
                  OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  set(CPACK_DEBIAN_FILE_NAME ${CPACK_PACKAGE_NAME}_${PROJECT_VERSION}_${architecture}.deb)
endif()
set(CPACK_DEBIAN_PACKAGE_PROVIDES "${PROJECT_NAME} (= ${PROJECT_VERSION})")
set(CPACK_DEBIAN_PACKAGE_SECTION admin)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
# The hypervisor may be Xen's toolstack alone, and ppkssh is one plugin probe of many. Pacemaker is
# no more than suggested: apt would start one beside another cluster manager.
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "libvirt-daemon-system | libvirt-daemon, openssh-client")
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "pacemaker, resource-agents, pcs | crmsh")
set(CPACK_DEBIAN_PACKAGE_ENHANCES "pacemaker, resource-agents")
set(CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA
  ${CMAKE_CURRENT_SOURCE_DIR}/debian/conffiles
  ${CMAKE_CURRENT_SOURCE_DIR}/systemd/postinst
  ${CMAKE_CURRENT_SOURCE_DIR}/systemd/postrm
  ${CMAKE_CURRENT_SOURCE_DIR}/systemd/prerm)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)

set(CPACK_RPM_FILE_NAME RPM-DEFAULT)
set(CPACK_RPM_PACKAGE_DESCRIPTION "${CPACK_PACKAGE_DESCRIPTION}")
set(CPACK_RPM_PACKAGE_PROVIDES "${PROJECT_NAME} = ${PROJECT_VERSION}")
set(CPACK_RPM_PACKAGE_LICENSE Apache-2.0)
set(CPACK_RPM_PACKAGE_GROUP System/Management)
set(CPACK_RPM_SPEC_MORE_DEFINE "Recommends: libvirt-daemon
Recommends: libvirt-daemon-driver-secret
Recommends: openssh-clients
Suggests: pacemaker
Enhances: pacemaker
Enhances: resource-agents")
# rpmbuild would strip and pack once more what is installed: the files are to be those of the .deb.
set(CPACK_RPM_SPEC_INSTALL_POST /bin/true)
set(CPACK_RPM_POST_INSTALL_SCRIPT_FILE ${CMAKE_CURRENT_SOURCE_DIR}/systemd/postinst)
set(CPACK_RPM_PRE_UNINSTALL_SCRIPT_FILE ${CMAKE_CURRENT_SOURCE_DIR}/systemd/prerm)
set(CPACK_RPM_POST_UNINSTALL_SCRIPT_FILE ${CMAKE_CURRENT_SOURCE_DIR}/systemd/postrm)
# Changed files are kept at an upgrade, as Debian keeps its conffiles.
file(STRINGS debian/conffiles changed_by_people)
list(TRANSFORM changed_by_people PREPEND "%config(noreplace) "
  OUTPUT_VARIABLE CPACK_RPM_USER_FILELIST)
# Folders of the system, which belong to other packages.
set(CPACK_RPM_EXCLUDE_FROM_AUTO_FILELIST_ADDITION
  /opt /usr/sbin /usr/lib/ocf /usr/lib/ocf/resource.d /usr/lib/systemd /usr/lib/systemd/system
  /usr/share/bash-completion /usr/share/bash-completion/completions
  /usr/share/man /usr/share/man/man5 /usr/share/man/man7 /usr/share/man/man8)
include(CPack)

foreach(kind deb rpm)
  string(TOUPPER ${kind} generator)
  # A package of an earlier version would match the patterns that scripts and the manual use.
  add_custom_target(${kind}
    COMMAND find . -maxdepth 1 -iname "${CPACK_PACKAGE_NAME}[_-]*.${kind}"
            -not -name "*[_-]${PROJECT_VERSION}[_-]*" -delete
    COMMAND ${CMAKE_CPACK_COMMAND} -G ${generator} --config ${CMAKE_BINARY_DIR}/CPackConfig.cmake
            -B ${CMAKE_BINARY_DIR}
    WORKING_DIRECTORY ${CMAKE_BINARY_DIR} VERBATIM USES_TERMINAL)
  add_dependencies(${kind} ${programs})
endforeach()
