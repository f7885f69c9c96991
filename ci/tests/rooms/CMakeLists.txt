# The rules of the house that no compiler checks: each shown to fail on a text, then held against
# the tree.
xvm_test(rooms_test
  SOURCES
    rules.cpp
    rooms_test.cpp)
target_compile_definitions(rooms_test PRIVATE XVM_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
