# The programs that a cluster manager calls.
add_subdirectory(ocf)
add_subdirectory(gds)
add_subdirectory(ssh_probe)
