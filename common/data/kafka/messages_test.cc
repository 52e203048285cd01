// Tests all messages in all versions against the vectors from Kafka's own codec.

#include <gtest/gtest.h>

#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "common/base/buffer/buffer.h"
#include "common/base/random/random.h"
#include "common/data/kafka/testing/any_message.h"
#include "common/data/kafka/testing/field_walker.h"
#include "common/data/kafka/testing/test_vectors.h"

namespace conclave::kafka {
namespace {

using Values = std::map<std::string, std::string>;

// Collects the values in the form of TestVectors::Sample::values.
class ValueCollector : public FieldWalker {
 public:
  using FieldWalker::FieldWalker;
  Values values;

 private:
  void OnNumber(int64_t& number) override { values[place()] = absl::StrCat(number); }
  void OnBytes(std::string& bytes) override {
    values[place()] = absl::StrCat("x", absl::BytesToHexString(bytes));
  }
  void OnLength(size_t& length, bool) override { values[place()] = absl::StrCat("[", length, "]"); }
  void OnPresence(bool& present) override {
    if (!present) values[place()] = "null";
  }
};

// Builds the sample "defaults" from a new message.
class DefaultFiller : public FieldWalker {
 public:
  explicit DefaultFiller(const TestVectors& vectors)
      : FieldWalker(vectors.paths), paths_(vectors.paths) {}

 private:
  void OnLength(size_t& length, bool has_structs) override { length = has_structs ? 1 : length; }
  void OnPresence(bool& present) override {
    const auto child = paths_.lower_bound(path() + ".");
    if (child != paths_.end() && child->starts_with(path() + ".")) present = true;
  }

  const std::set<std::string>& paths_;
};

// Gives random values to the fields of one version.
class RandomFiller : public FieldWalker {
 public:
  RandomFiller(const TestVectors& vectors, Random& random)
      : FieldWalker(vectors.paths), vectors_(vectors), random_(random) {}

 private:
  void OnNumber(int64_t& number) override {
    if (random_.Chance(0.8)) number = random_.Chance(0.7) ? random_.Next() : random_.Between(-1, 1);
  }
  void OnBytes(std::string& bytes) override {
    bytes.resize(random_.Below(random_.Chance(0.05) ? 2000 : 20));
    for (char& byte : bytes) byte = static_cast<char>(random_.Next());
  }
  void OnLength(size_t& length, bool) override { length = random_.Below(3); }
  void OnPresence(bool& present) override {
    present = !vectors_.nullable_paths.contains(path()) || random_.Chance(0.7);
  }

  const TestVectors& vectors_;
  Random& random_;
};

// Finds out whether one field is optional and absent. With `remove`, it makes the field absent.
class NullProbe : public FieldWalker {
 public:
  NullProbe(const TestVectors& vectors, std::string target, bool remove)
      : FieldWalker(vectors.paths), target_(std::move(target)), remove_(remove) {}
  bool is_absent = false;

 private:
  void OnPresence(bool& present) override {
    if (path() != target_) return;
    if (remove_) present = false;
    is_absent = !present;
  }

  const std::string target_;
  const bool remove_;
};

std::set<std::string> PathsOfAllVersions(const MessageType& type) {
  std::set<std::string> paths;
  for (int16_t version = type.min_version; version <= type.max_version; ++version) {
    const TestVectors& vectors = AllTestVectors().at({type.name, version});
    paths.insert(vectors.paths.begin(), vectors.paths.end());
  }
  return paths;
}

// Returns the values of the fields that Kafka has in any version of the message.
Values ValuesOf(AnyMessage& message) {
  ValueCollector collector(PathsOfAllVersions(message.type()));
  message.Walk(collector);
  return std::move(collector.values);
}

void ExpectValues(AnyMessage& message, const Values& expected) {
  Values actual = ValuesOf(message);
  EXPECT_EQ(actual.size(), expected.size());
  for (const auto& [place, value] : expected) EXPECT_EQ(actual[place], value) << place;
}

void ForEachVersion(const std::function<void(AnyMessage&, int16_t, const TestVectors&)>& test) {
  size_t count = 0;
  for (const auto& message : AnyMessage::OfAllTypes()) {
    const MessageType& type = message->type();
    for (int16_t version = type.min_version; version <= type.max_version; ++version, ++count) {
      SCOPED_TRACE(absl::StrCat(type.name, " version ", version));
      const auto vectors = AllTestVectors().find({type.name, version});
      ASSERT_TRUE(vectors != AllTestVectors().end())
          << "run common/data/kafka/testing/vectors/make";
      ASSERT_GE(vectors->second.samples.size(), 3u);
      message->Reset();
      test(*message, version, vectors->second);
    }
  }
  EXPECT_EQ(count, AllTestVectors().size());
}

Buffer InRandomSlices(const std::string& bytes, Random& random) {
  Buffer result;
  for (size_t from = 0; from < bytes.size(); from = result.size()) {
    result.Append(Slice::CopyOf(bytes.substr(from, 1 + random.Below(20))));
  }
  return result;
}

void MutateFrame(Random& random, std::string& bytes) {
  for (uint64_t i = 1 + random.Below(4); i > 0 && !bytes.empty(); --i) {
    const size_t at = random.Below(bytes.size());
    switch (random.Below(4)) {
      case 0:
        bytes[at] = static_cast<char>(random.Next());
        break;
      case 1:
        bytes[at] = static_cast<char>(bytes[at] ^ (1 << random.Below(8)));
        break;
      case 2:
        bytes.erase(at, random.Below(8));
        break;
      default:
        bytes.insert(at, 1 + random.Below(5), random.Chance(0.5) ? '\xff' : '\0');
    }
  }
}

TEST(MessagesTest, ReadsKafkasValuesAndWritesKafkasBytes) {
  ForEachVersion([](AnyMessage& message, int16_t version, const TestVectors& vectors) {
    for (const TestVectors::Sample& sample : vectors.samples) {
      SCOPED_TRACE(sample.kind);
      ASSERT_EQ(message.Read(version, Buffer(sample.frame)), absl::OkStatus());
      ExpectValues(message, sample.values);
      if (sample.kind == "unknown_tags") continue;
      EXPECT_EQ(absl::BytesToHexString(message.Write(version).ToString()),
                absl::BytesToHexString(sample.frame));
    }
  });
}

TEST(MessagesTest, NewMessagesHaveKafkasDefaults) {
  ForEachVersion([](AnyMessage& message, int16_t, const TestVectors& vectors) {
    DefaultFiller filler(vectors);
    message.Walk(filler);
    ASSERT_EQ(vectors.samples[2].kind, "defaults");
    ExpectValues(message, vectors.samples[2].values);
  });
}

TEST(MessagesTest, WritesNullExactlyWhereKafkaAllowsIt) {
  ForEachVersion([](AnyMessage& message, int16_t version, const TestVectors& vectors) {
    for (const std::string& path : vectors.paths) {
      ASSERT_EQ(message.Read(version, Buffer(vectors.samples[1].frame)), absl::OkStatus());
      NullProbe before(vectors, path, /*remove=*/true);
      message.Walk(before);
      ASSERT_EQ(message.Read(version, message.Write(version)), absl::OkStatus()) << path;
      NullProbe after(vectors, path, /*remove=*/false);
      message.Walk(after);
      EXPECT_EQ(after.is_absent, vectors.nullable_paths.contains(path)) << path;
    }
  });
}

TEST(MessagesTest, WritingLeavesOutFieldsOfOtherVersions) {
  Random random(3);
  ForEachVersion([&](AnyMessage& message, int16_t version, const TestVectors& vectors) {
    const TestVectors all_fields{PathsOfAllVersions(message.type()), {}, {}};
    RandomFiller filler(all_fields, random);
    message.Walk(filler);
    ValueCollector before(vectors.paths);
    message.Walk(before);
    ASSERT_EQ(message.Read(version, message.Write(version)), absl::OkStatus());
    ValueCollector after(vectors.paths);
    message.Walk(after);
    EXPECT_EQ(after.values, before.values);
  });
}

TEST(MessagesTest, RandomValuesSurviveWritingAndReadingInSlices) {
  Random random(1);
  ForEachVersion([&](AnyMessage& message, int16_t version, const TestVectors& vectors) {
    for (int round = 0; round < 10; ++round) {
      message.Reset();
      RandomFiller filler(vectors, random);
      message.Walk(filler);
      const Values expected = ValuesOf(message);
      const Buffer frame = InRandomSlices(message.Write(version).ToString(), random);
      ASSERT_EQ(message.Read(version, frame), absl::OkStatus());
      ExpectValues(message, expected);
    }
  });
}

TEST(MessagesTest, RejectsEveryTruncatedFrame) {
  ForEachVersion([](AnyMessage& message, int16_t version, const TestVectors& vectors) {
    const Buffer frame(vectors.samples[1].frame);
    for (size_t size = 0; size < frame.size(); ++size) {
      ASSERT_FALSE(message.Read(version, frame.Sub(0, size)).ok()) << size;
    }
  });
}

TEST(MessagesTest, MutatedFramesAreRejectedOrRoundTrip) {
  Random random(2);
  ForEachVersion([&](AnyMessage& message, int16_t version, const TestVectors& vectors) {
    for (int round = 0; round < 200; ++round) {
      std::string frame = vectors.samples[random.Below(vectors.samples.size())].frame;
      MutateFrame(random, frame);
      ASSERT_TRUE(message.RejectsOrRoundTrips(version, Buffer(frame)))
          << absl::BytesToHexString(frame);
    }
  });
}

}  // namespace
}  // namespace conclave::kafka
