#ifndef CONCLAVE_COMMON_DATA_KAFKA_TESTING_TEST_VECTORS_H_
#define CONCLAVE_COMMON_DATA_KAFKA_TESTING_TEST_VECTORS_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace conclave::kafka {

// What Kafka's own codec says about one version of a message. FieldWalker explains paths and
// places.
//
// In vectors/vectors.txt.gz, a line "message NAME VERSION PATH..." begins each version; a question
// mark follows each nullable path. Each further line is a sample: "KIND FRAME PLACE=VALUE...".
struct TestVectors {
  struct Sample {
    // "full" has a value in each field. "nulls" has null in some. "defaults" has one element in
    // each array of structs, and defaults otherwise. "unknown_tags" has an unknown tag in each
    // struct.
    std::string kind;
    std::string frame;
    // The values of the fields of all versions by place. A value is a number, "x" and hexadecimal
    // bytes, "null", or the length of an array in brackets.
    std::map<std::string, std::string> values;
  };

  std::set<std::string> paths;
  std::set<std::string> nullable_paths;
  std::vector<Sample> samples;
};

// Returns the vectors by the name of the message and the version. Ends the process if it cannot
// read the file.
const std::map<std::pair<std::string, int16_t>, TestVectors>& AllTestVectors();

}  // namespace conclave::kafka

#endif  // CONCLAVE_COMMON_DATA_KAFKA_TESTING_TEST_VECTORS_H_
