#include "common/base/types/owned_set.h"

#include <gtest/gtest.h>

#include <string>

namespace conclave {
namespace {

struct NotesItsEnd {
  ~NotesItsEnd() { *notes += name; }
  std::string* notes = nullptr;
  char name = 0;
};

TEST(OwnedSetTest, DestroysInTheOrderOfArrivalWhateverTheAddressesAre) {
  std::vector<std::unique_ptr<NotesItsEnd>> objects(4);
  for (auto& object : objects) object = std::make_unique<NotesItsEnd>();
  std::ranges::sort(objects);
  std::string notes;
  {
    OwnedSet<NotesItsEnd> set;
    for (char name = 'a'; const size_t index : {2, 0, 3, 1}) {
      objects[index]->notes = &notes;
      objects[index]->name = name++;
      set.Add(std::move(objects[index]));
    }
  }
  EXPECT_EQ(notes, "abcd");
}

TEST(OwnedSetTest, ReturnsAnObjectOnlyOnce) {
  OwnedSet<int> set;
  auto object = std::make_unique<int>(7);
  const int* const address = object.get();
  set.Add(std::move(object));
  EXPECT_TRUE(set.Contains(address));
  object = set.Take(address);
  EXPECT_EQ(object.get(), address);
  EXPECT_FALSE(set.Contains(address));
  EXPECT_EQ(set.Take(address), nullptr);
}

}  // namespace
}  // namespace conclave
