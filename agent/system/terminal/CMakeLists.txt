xvm_room(agent_terminal SOURCES terminal.cpp LINKS xvm_json xvm_text)
