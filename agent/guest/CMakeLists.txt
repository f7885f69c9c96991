# One guest, under any cluster manager.
add_subdirectory(store)
add_subdirectory(inspection)
add_subdirectory(definitions)
add_subdirectory(storage)
add_subdirectory(driver)
add_subdirectory(history)
add_subdirectory(control)
