# The command xvm.
add_subdirectory(host)
add_subdirectory(status)
add_subdirectory(operations)
add_subdirectory(certificates)
add_subdirectory(check)
add_subdirectory(nodes)
add_subdirectory(lifecycle)
add_subdirectory(cli)
