# What the records mean (docs/developers/ownership.md); agent/guest/store has their files.
xvm_room(records
  SOURCES claim_record.cpp resource_records.cpp record_text.cpp
  LINKS xvm_json xvm_text fmt::fmt nlohmann_json::nlohmann_json)

xvm_test(records_test
  SOURCES
    claim_record_test.cpp definition_record_test.cpp every_record_test.cpp local_state_test.cpp
    claim_damage_test.cpp node_copies_test.cpp record_text_test.cpp
  LINKS xvm_records)
