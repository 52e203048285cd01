#include "common/data/kafka/testing/test_vectors.h"

#include <glog/logging.h>
#include <zlib.h>

#include <sstream>

#include "absl/strings/escaping.h"

namespace conclave::kafka {
namespace {

std::string ReadCompressedFile(const char* path) {
  gzFile file = gzopen(path, "rb");
  PCHECK(file != nullptr) << "cannot open " << path;
  std::string text;
  char block[65536];
  int size = 0;
  while ((size = gzread(file, block, sizeof(block))) > 0) text.append(block, size);
  CHECK(size == 0 && gzclose(file) == Z_OK) << path << " is damaged";
  return text;
}

void ParsePaths(std::istream& words, TestVectors& vectors) {
  for (std::string path; words >> path;) {
    if (path.ends_with('?')) {
      path.pop_back();
      vectors.nullable_paths.insert(path);
    }
    vectors.paths.insert(path);
  }
}

TestVectors::Sample ParseSample(const std::string& kind, std::istream& words) {
  std::string word;
  words >> word;
  TestVectors::Sample sample{kind, absl::HexStringToBytes(word), {}};
  while (words >> word) {
    const size_t equals = word.find('=');
    sample.values[word.substr(0, equals)] = word.substr(equals + 1);
  }
  return sample;
}

}  // namespace

const std::map<std::pair<std::string, int16_t>, TestVectors>& AllTestVectors() {
  static const auto all = [] {
    std::map<std::pair<std::string, int16_t>, TestVectors> result;
    std::istringstream lines(
        ReadCompressedFile("common/data/kafka/testing/vectors/vectors.txt.gz"));
    std::pair<std::string, int16_t> key;
    for (std::string line, kind; std::getline(lines, line);) {
      std::istringstream words(line);
      words >> kind;
      if (kind == "message") {
        words >> key.first >> key.second;
        ParsePaths(words, result[key]);
      } else {
        result[key].samples.push_back(ParseSample(kind, words));
      }
    }
    return result;
  }();
  return all;
}

}  // namespace conclave::kafka
