#ifndef CONCLAVE_TESTS_FUZZ_FILES_H_
#define CONCLAVE_TESTS_FUZZ_FILES_H_

#include <map>
#include <string>

#include "common/base/fs/file_system.h"
#include "tests/fuzz/mutator.h"

namespace conclave::fuzz {

// The map has the contents of files by their paths, or of objects by their keys.
using Files = std::map<std::string, std::string>;

Files ReadFiles(FileSystem& fs, const std::string& directory);
void WriteFiles(FileSystem& fs, const Files& files);

// Removes one of the files, or damages it with Mutator::Corrupt(). `files` must not be empty.
void CorruptFile(Mutator& mutator, Files& files);
// Changes one of the files, and corrects the checksums of batches and of JSON.
void ForgeFile(Mutator& mutator, Files& files);

}  // namespace conclave::fuzz

#endif  // CONCLAVE_TESTS_FUZZ_FILES_H_
