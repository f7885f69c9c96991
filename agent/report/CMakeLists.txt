# xvm report: one archive from all nodes, without their secrets.
xvm_room(agent_report SOURCES bug_report.cpp redaction.cpp LINKS xvm_agent_status)
xvm_test(agent_report_test SOURCES redaction_test.cpp LINKS xvm_agent_report)
