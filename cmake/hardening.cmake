# The programs run as root, so an optimised build has the flags of Debian's dpkg-buildflags with
# hardening=+all. ci/tests/package/hardening_test.sh looks for them in the package.
#
# Tests are compiled without: some replace read(2), which _FORTIFY_SOURCE defines as well.
function(xvm_harden name)
  if(NOT XVM_OPTIMISED)
    return()
  endif()
  target_compile_options(${name} PRIVATE
    -fPIE -fstack-protector-strong -fstack-clash-protection -Wformat -Werror=format-security
    -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2
    -frecord-gcc-switches)  # how the test learns the flags of each source
  target_link_options(${name} PRIVATE -pie LINKER:-z,relro,-z,now,-z,noexecstack)
endfunction()
