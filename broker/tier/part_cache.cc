#include "broker/tier/part_cache.h"

#include "common/base/error/coroutine_macros.h"
#include "common/network/bucket/bucket_error.h"

namespace conclave::tier {
namespace {

constexpr Duration kPrefetchLifetime = Duration::Seconds(30);
constexpr size_t kMaxWaitingParts = 10'000;

}  // namespace

Future<PartCache::Loaded<void>> PartCache::LoadAny(AnyPart part) {
  const Future<Loaded<void>>::Promise promise;
  const auto known = entries_.find(part.id);
  if (known == entries_.end() && waiting_.size() >= kMaxWaitingParts) {
    promise.Set(bucket::BucketError(
        bucket::Failure::kThrottled,
        "too many reads from the bucket wait for memory on this broker; try again later"));
    return promise.future();
  }
  Entry& entry =
      known == entries_.end() ? *waiting_.emplace_back(&Add(std::move(part))) : known->second;
  MarkUsed(entry);
  if (entry.value != nullptr) {
    promise.Set(entry.value);
  } else {
    entry.readers.push_back(promise);
  }
  StartWaiting();
  return promise.future();
}

bool PartCache::Prefetch(AnyPart part) {
  if (Has(part)) return true;
  ReleaseOldPrefetches();
  if (!waiting_.empty() || unread_bytes_ + part.weight > capacity_bytes_ / 2 ||
      !MakeRoom(part.weight))
    return false;
  Entry& entry = Add(std::move(part));
  entry.is_unread = true;
  unread_bytes_ += entry.part.weight;
  Start(entry);
  return true;
}

PartCache::Entry& PartCache::Add(AnyPart part) {
  Entry& entry = entries_[part.id];
  entry.part = std::move(part);
  return entry;
}

void PartCache::MarkUsed(Entry& entry) {
  if (entry.value != nullptr)
    used_.splice(used_.end(), entry.is_unread ? unread_ : used_, entry.place);
  if (std::exchange(entry.is_unread, false)) unread_bytes_ -= entry.part.weight;
}

void PartCache::ReleaseOldPrefetches() {
  const MonotonicTime now = client_.executor().clock().Now();
  while (!unread_.empty() && unread_.front()->loaded_at + kPrefetchLifetime <= now)
    MarkUsed(*unread_.front());
}

bool PartCache::MakeRoom(size_t bytes) {
  while (used_bytes_ + bytes > capacity_bytes_ && !used_.empty()) {
    used_bytes_ -= used_.front()->part.weight;
    entries_.erase(entries_.find(used_.front()->part.id));
    used_.pop_front();
  }
  return used_bytes_ + bytes <= capacity_bytes_;
}

void PartCache::StartWaiting() {
  ReleaseOldPrefetches();
  while (!waiting_.empty() && (MakeRoom(waiting_.front()->part.weight) || downloads_ == 0)) {
    Start(*waiting_.front());
    waiting_.pop_front();
  }
}

void PartCache::Start(Entry& entry) {
  used_bytes_ += entry.part.weight;
  ++downloads_;
  entry.download.emplace(Download(entry.part));
  const auto finish = [this, &entry] { Finish(entry); };
  // Finish() resumes readers, which may change the cache. So it must not run inside this call.
  if (entry.download->is_ready()) return client_.executor().Post(lifetime_.Guard(finish));
  entry.download->OnReady(finish);
}

Future<PartCache::Loaded<void>> PartCache::Download(const AnyPart& part) {
  for (bool is_last = false;; is_last = true) {
    CO_ASSIGN_OR_RETURN(const Buffer bytes, co_await client_.Get(part.key, part.range));
    Loaded<void> value = part.decode(bytes);
    if (is_last || bucket::FailureOf(value.status()) != bucket::Failure::kDamaged) co_return value;
  }
}

void PartCache::Finish(Entry& entry) {
  const Loaded<void> value = entry.download->Take();
  const auto readers = std::exchange(entry.readers, {});
  entry.download.reset();
  --downloads_;
  if (value.ok()) {
    entry.value = *value;
    entry.loaded_at = client_.executor().clock().Now();
    std::list<Entry*>& list = entry.is_unread ? unread_ : used_;
    entry.place = list.insert(list.end(), &entry);
  } else {
    MarkUsed(entry);
    used_bytes_ -= entry.part.weight;
    entries_.erase(entries_.find(entry.part.id));
  }
  // A reader may destroy this cache.
  const auto alive = lifetime_.Watch();
  for (const auto& reader : readers) reader.Set(value);
  if (!alive.expired()) StartWaiting();
}

}  // namespace conclave::tier
