# fakes/gds: the cluster framework as real processes: scha_*, clrg, clrs, clresourcetype, pmfadm,
# hatimerun over one state folder, and fake-rgm, which runs fakes/rgm in real time.
find_package(CLI11 REQUIRED)

xvm_room(fakes_gds_commands SOURCES
    call.cpp cl_commands.cpp hatimerun.cpp pmf_monitor.cpp
    property_check.cpp rtr_file.cpp scha_commands.cpp state_folder.cpp
  LINKS CLI11::CLI11 fmt::fmt nlohmann_json::nlohmann_json)

xvm_room(fakes_gds_rgm SOURCES
    cluster.cpp executor.cpp launches.cpp requests.cpp
  LINKS xvm_fakes_gds_commands xvm_fakes_rgm)

xvm_program(fake-cluster SOURCES fake_cluster.cpp LINKS xvm_fakes_gds_commands)
xvm_program(fake-rgm SOURCES fake_rgm.cpp LINKS xvm_fakes_gds_rgm)
add_dependencies(fake-rgm fake-cluster)

# The commands by their own names, for the PATH of an agent under test.
set(commands_folder ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/fake-cluster-commands)
set(command_names
  scha_resource_get scha_resourcegroup_get scha_resourcetype_get scha_cluster_get scha_control
  scha_resource_setstatus clresourcetype clrt clresourcegroup clrg clresource clrs clnode pmfadm
  pmf-watch hatimerun fake-rgm-ctl)
set(links)
foreach(name IN LISTS command_names)
  list(APPEND links COMMAND ${CMAKE_COMMAND} -E create_symlink ../fake-cluster
                            ${commands_folder}/${name})
endforeach()
add_custom_command(TARGET fake-cluster POST_BUILD
  COMMAND ${CMAKE_COMMAND} -E make_directory ${commands_folder} ${links}
  BYPRODUCTS ${commands_folder} VERBATIM)

xvm_test_library(fake_cluster_fixture SOURCES testing/cluster.cpp LINKS xvm_fakes_gds_commands)

# Tests of commands run the programs that stand beside them in the build folder.
xvm_test(fakes_gds_formats_test SOURCES
    faults_test.cpp rtr_file_test.cpp scha_commands_test.cpp LINKS xvm_fakes_gds_commands)
xvm_test(fakes_gds_cluster_test PARTS 2 SOURCES
    cl_commands_test.cpp fake_rgm_kills_test.cpp
    fake_rgm_monitor_test.cpp fake_rgm_moves_test.cpp hatimerun_test.cpp pmf_monitor_test.cpp
  LINKS xvm_fake_cluster_fixture)
add_dependencies(fakes_gds_cluster_test fake-cluster fake-rgm)
