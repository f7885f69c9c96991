# fakes/toolstack: xl, xm and ssh of Xen nodes without libvirt, over folders.
xvm_room(fakes_toolstack SOURCES
    xen_node.cpp xl_commands.cpp xl_migrate.cpp
  LINKS xvm_text xvm_fakes xvm_fakes_gds_commands nlohmann_json::nlohmann_json fmt::fmt)

xvm_program(fake-xen SOURCES fake_xen.cpp LINKS xvm_fakes_toolstack)
