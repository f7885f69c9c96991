# Diagrams of the tables, as text: pure functions over the catalogue. The program that writes and
# compares the files is ci/tools/diagrams/, because nothing in model/ touches a file.
xvm_room(diagrams
  SOURCES
    pages.cpp
  LINKS xvm_model_catalogue)

xvm_test(model_diagrams_test
  SOURCES
    pages_test.cpp
  LINKS xvm_diagrams)
target_compile_definitions(model_diagrams_test PRIVATE XVM_DOCS_DIR="${PROJECT_SOURCE_DIR}/docs")
