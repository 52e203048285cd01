#include "common/data/metadata/copy_on_write_vector.h"

#include <gtest/gtest.h>

#include <vector>

namespace conclave {
namespace {

CopyOnWriteVector<int> NumbersBelow(int end) {
  CopyOnWriteVector<int> numbers;
  for (int i = 0; i < end; ++i) numbers.push_back(i);
  return numbers;
}

TEST(CopyOnWriteVectorTest, ACopySharesAllElementsExceptTheChangedOne) {
  const CopyOnWriteVector<int> original = NumbersBelow(100);
  CopyOnWriteVector<int> copy = original;
  copy.Edit(40) = -1;
  EXPECT_EQ(original, NumbersBelow(100));
  EXPECT_NE(copy, original);
  EXPECT_EQ(copy[40], -1);
  for (size_t i = 0; i < 100; ++i) EXPECT_EQ(&copy[i] == &original[i], i != 40) << i;
}

TEST(CopyOnWriteVectorTest, GrowsAndShrinksAcrossChunksWithoutChangingItsCopies) {
  std::vector<int> expected;
  for (int size = 0; size < 70; ++size) {
    const CopyOnWriteVector<int> original = NumbersBelow(size);
    CopyOnWriteVector<int> longer = original;
    longer.push_back(size);
    CopyOnWriteVector<int> shorter = longer;
    shorter.pop_back();
    EXPECT_EQ(std::vector<int>(original.begin(), original.end()), expected);
    EXPECT_EQ(longer, NumbersBelow(size + 1));
    EXPECT_EQ(longer.back(), size);
    EXPECT_EQ(shorter, original);
    expected.push_back(size);
  }
}

}  // namespace
}  // namespace conclave
