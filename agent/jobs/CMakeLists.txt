# Migrations and shutdowns outside Pacemaker's transitions. model/jobs decides.
xvm_room(agent_jobs
  SOURCES
    cib_snapshot.cpp
    job_constraints.cpp
    job_method.cpp
    job_runner.cpp
    reservation_resource.cpp
    service_presence.cpp
    storage_loss.cpp
  LINKS xvm_agent_health)
xvm_test(agent_job_runner_test SOURCES cib_snapshot_test.cpp service_presence_test.cpp
  LINKS xvm_agent_jobs)
