# The manual is held against the code.
xvm_test(documents_test SOURCES documents_test.cpp LINKS xvm_model)
target_compile_definitions(documents_test PRIVATE XVM_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
