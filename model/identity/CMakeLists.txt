xvm_room(model_identity SOURCES naming.cpp LINKS xvm_build)

xvm_test(model_identity_test SOURCES naming_test.cpp succession_test.cpp LINKS xvm_model_identity)
