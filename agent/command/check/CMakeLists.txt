# xvm check: would every guest recover from the failure of any one node?
xvm_room(agent_check
  SOURCES
    certificate_expiry.cpp
    cluster_inquiry.cpp
    cures.cpp
    disk_sharing.cpp
    downtime_estimate.cpp
    failed_arrivals.cpp
    failover_verdict.cpp
    guest_inquiry.cpp
    host_findings.cpp
    migration_time.cpp
    node_inquiry.cpp
    node_loss.cpp
    quorum_votes.cpp
    rehearsal_plan.cpp
    report_text.cpp
    resource_group.cpp
    second_writers.cpp
    service_inquiry.cpp
    shared_link.cpp
    storage_round.cpp
    storage_rules.cpp
    tls_review.cpp
    unnoticed_failures.cpp
  LINKS xvm_agent_certificates xvm_agent_locks xvm_agent_status)

xvm_test(agent_check_test
  SOURCES
    certificate_expiry_test.cpp
    cures_test.cpp
    downtime_estimate_test.cpp
    failed_arrivals_test.cpp
    failover_verdict_test.cpp
    host_findings_test.cpp
    migration_time_test.cpp
    node_loss_test.cpp
    quorum_votes_test.cpp
    rehearsal_plan_test.cpp
    unnoticed_failures_test.cpp
    report_text_test.cpp
    second_writers_test.cpp
    shared_link_test.cpp
    storage_rules_test.cpp
    tls_review_test.cpp
  LINKS xvm_agent_check)
