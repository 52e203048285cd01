# Defines the target Conclave::conclave: the C++ client library with its headers and dependencies.
if(NOT TARGET Conclave::conclave)
  # CMake may have found this file through /lib, which is a link to /usr/lib.
  get_filename_component(_conclave_prefix "${CMAKE_CURRENT_LIST_DIR}" REALPATH)
  get_filename_component(_conclave_prefix "${_conclave_prefix}/../../.." ABSOLUTE)
  add_library(Conclave::conclave STATIC IMPORTED)
  set_target_properties(Conclave::conclave PROPERTIES
    IMPORTED_LOCATION "${_conclave_prefix}/lib/libconclave.a"
    INTERFACE_INCLUDE_DIRECTORIES "${_conclave_prefix}/include"
    INTERFACE_COMPILE_FEATURES cxx_std_23
    INTERFACE_LINK_LIBRARIES "@LINK_FLAGS@")
  unset(_conclave_prefix)
endif()
