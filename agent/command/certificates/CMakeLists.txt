# xvm certificates: libvirt's TLS on all nodes (docs/manual/certificates.md).
find_package(GnuTLS REQUIRED)
xvm_room(agent_certificates
  SOURCES
    admitted_clients.cpp
    authority_choice.cpp
    cluster_setup.cpp
    host_network.cpp
    node_service.cpp
    node_session.cpp
    pki_files.cpp
    tls_examination.cpp
    tls_socket.cpp
    x509.cpp
  LINKS xvm_agent_ocf xvm_agent_gds xvm_agent_terminal GnuTLS::GnuTLS)

xvm_test(agent_certificates_test
  SOURCES
    admitted_clients_test.cpp
    authority_choice_test.cpp
    cluster_setup_test.cpp
    host_network_test.cpp
    node_service_test.cpp
    node_session_test.cpp
    pki_files_test.cpp
    tls_examination_test.cpp
    tls_socket_test.cpp
    x509_test.cpp
  LINKS xvm_agent_certificates)
