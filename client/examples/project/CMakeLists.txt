cmake_minimum_required(VERSION 3.25...4.4)
project(conclave-examples CXX)

find_package(Conclave REQUIRED)

add_executable(greet greet.cc)
target_link_libraries(greet Conclave::conclave)

add_executable(worker worker.cc)
target_link_libraries(worker Conclave::conclave)

add_executable(upper upper.cc)
target_link_libraries(upper Conclave::conclave)

add_executable(jobs jobs.cc)
target_link_libraries(jobs Conclave::conclave)
