#ifndef CONCLAVE_BROKER_SERVER_ROUTING_REQUEST_ITEMS_H_
#define CONCLAVE_BROKER_SERVER_ROUTING_REQUEST_ITEMS_H_

#include <string>
#include <utility>

#include "common/base/buffer/payload.h"
#include "conclave/v1/group.pb.h"

namespace conclave::broker {

// These functions work on any request or response that has a list of items. An item is a partition
// or a group.

template <class Message>
auto& HeaderOf(Message& message) {
  if constexpr (requires { message.payloads; }) {
    return message.message;
  } else {
    return message;
  }
}

template <class Message>
auto& ItemsOf(Message& message) {
  if constexpr (requires { HeaderOf(message).mutable_partitions(); }) {
    return *HeaderOf(message).mutable_partitions();
  } else {
    return *HeaderOf(message).mutable_groups();
  }
}

// Moves one item, with its records, to the end of `to`.
template <class Message>
void MoveItem(Message& from, int index, Message& to) {
  *ItemsOf(to).Add() = std::move(ItemsOf(from)[index]);
  if constexpr (requires { from.payloads; })
    to.payloads.push_back(std::move(from.payloads[static_cast<size_t>(index)]));
}

// Removes all items from `message`, and returns a new message that has only those items.
template <class Message>
Message TakeItems(Message& message) {
  Message taken;
  ItemsOf(taken).Swap(&ItemsOf(message));
  if constexpr (requires { message.payloads; }) taken.payloads.swap(message.payloads);
  return taken;
}

// Adds the result for an item whose shard does not answer. The caller must set its error.
template <class Item, class Response>
void AddEmptyResult(const Item& item, Response& response) {
  auto& result = *ItemsOf(response).Add();
  result.set_topic(item.topic());
  result.set_topic_id(item.topic_id());
  result.set_partition(item.partition());
  if constexpr (requires { result.base_offset(); }) result.set_base_offset(-1);
  if constexpr (requires { result.offset(); }) result.set_offset(-1);
  if constexpr (requires { result.end_offset(); }) result.set_end_offset(-1);
  if constexpr (requires { result.next_offset(); }) result.set_next_offset(item.offset());
  if constexpr (requires { response.payloads; }) response.payloads.emplace_back();
}

inline void AddEmptyResult(const std::string& group, v1::DescribeGroupsResponse& response) {
  v1::GroupDescription& result = *response.add_groups();
  result.set_group(group);
  result.set_coordinator(-1);
}

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_ROUTING_REQUEST_ITEMS_H_
