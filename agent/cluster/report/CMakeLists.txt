# xvm report: one archive from all nodes, with only what is known to be harmless.
xvm_room(agent_report SOURCES bug_report.cpp redaction.cpp vocabulary.cpp LINKS xvm_agent_survey)
xvm_test(agent_report_test SOURCES redaction_test.cpp vocabulary_test.cpp LINKS xvm_agent_report)
