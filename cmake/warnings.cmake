include(CheckLinkerFlag)

# Every target links xvm_build: one place for warnings, sanitizers and the include root.
add_library(xvm_build INTERFACE)
target_include_directories(xvm_build INTERFACE ${PROJECT_SOURCE_DIR})
# A new warning of a newer compiler must not keep a user from building the package.
if(NOT XVM_SHIPPED)
  set(xvm_werror -Werror)
endif()
target_compile_options(xvm_build INTERFACE -Wall -Wextra -Wpedantic ${xvm_werror}
  -Wshadow -Wconversion -Wnon-virtual-dtor -Woverloaded-virtual)
target_link_libraries(xvm_build INTERFACE fmt::fmt)
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # g++ 12 sees overlaps and overruns inside its own std::string where there are none (its bugs
  # 105651 and 105329), and takes precompiled system headers for ours. clang asks without this.
  target_compile_options(xvm_build INTERFACE
    -Wno-restrict -Wno-array-bounds -Wno-stringop-overread -Wno-stringop-overflow)
  if(XVM_OPTIMISED)
    # These come and go with what the optimiser inlines, mostly inside libstdc++.
    target_compile_options(xvm_build INTERFACE -Wno-maybe-uninitialized -Wno-error=uninitialized
      -Wno-error=dangling-pointer -Wno-error=use-after-free -Wno-error=free-nonheap-object
      -Wno-error=nonnull -Wno-error=format-truncation -Wno-error=unused-result)
  endif()
  # A tenth of the time is garbage collection of a compiler that ends soon anyway. Its
  # largest process has 1.8 GB so, instead of 1.3.
  target_compile_options(xvm_build INTERFACE
    --param=ggc-min-expand=400 --param=ggc-min-heapsize=1500000)
endif()
if(CMAKE_UNITY_BUILD)
  # Files that are compiled as one see each other's names. The preset dev, which takes a file at a
  # time, says what a file itself hides.
  target_compile_options(xvm_build INTERFACE -Wno-shadow)
endif()
check_linker_flag(CXX -fuse-ld=lld XVM_LLD)
if(XVM_LLD)
  # Three hundred programs with their libraries in them: a third of the time of the usual linker.
  target_link_options(xvm_build INTERFACE -fuse-ld=lld)
endif()
if(XVM_SANITIZE)
  # Without the checks of each pointer: the address sanitizer reports what is null or too small, and
  # they are a sixth of the time to compile and a third of the size. Nor that of a function's type,
  # which gives each function a symbol that every process has to look up at its start.
  target_compile_options(xvm_build INTERFACE
    -fsanitize=address,undefined -fno-sanitize=null,alignment,object-size,function
    -fno-sanitize-recover=all -fno-omit-frame-pointer
    -fsanitize-address-use-odr-indicator)  # else each process compares all globals at its start
  if(CMAKE_CXX_COMPILER_VERSION VERSION_LESS 15)  # whose run-time library leaves that code unused
    target_compile_options(xvm_build INTERFACE -fsanitize-address-use-after-return=never)
  endif()
  target_link_options(xvm_build INTERFACE -fsanitize=address,undefined)
  # Programs and the libraries that they share here use the same precompiled headers.
  target_compile_options(xvm_build INTERFACE -fPIC)
  # This build is not optimised: what enumerates or walks at random does a part of it there.
  target_compile_definitions(xvm_build INTERFACE XVM_SANITIZED)
endif()

# Boost.MSM wants Boost 1.81 (1.74 does not compile as C++20). Its headers are not ours: silent.
find_package(Boost 1.81 CONFIG REQUIRED)
add_library(xvm_msm INTERFACE)
target_include_directories(xvm_msm SYSTEM INTERFACE ${Boost_INCLUDE_DIRS})
if(XVM_COVERAGE)
  # Which lines the tests came to: ci/line-coverage. Only clang counts them so.
  target_compile_options(xvm_build INTERFACE -fprofile-instr-generate -fcoverage-mapping)
  target_link_options(xvm_build INTERFACE -fprofile-instr-generate)
endif()
