# The operating system of one host.
add_subdirectory(process)
add_subdirectory(files)
add_subdirectory(config)
add_subdirectory(terminal)
