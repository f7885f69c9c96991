# What must hold in every state and between two states (docs/developers/rules.md).
set(invariants ${PROJECT_SOURCE_DIR}/model/invariants)

xvm_room(model_invariants
  SOURCES
    ${invariants}/invariants.cpp
  LINKS xvm_model)

xvm_test(model_invariants_test
  SOURCES
    ${invariants}/state_invariants_test.cpp
    ${invariants}/step_invariants_test.cpp
    ${invariants}/superseded_boot_test.cpp
  LINKS xvm_model_invariants)
