# From the bottom up: docs/architecture.md has the picture.
add_subdirectory(system)
add_subdirectory(pacemaker)
add_subdirectory(hypervisor)
add_subdirectory(guest)
add_subdirectory(cluster)
add_subdirectory(resource)
add_subdirectory(service)
add_subdirectory(command)
xvm_program(xvm SOURCES xvm.cpp LINKS xvm_agent_cli xvm_agent_service)
# Last: it packs what the others build.
add_subdirectory(package)
