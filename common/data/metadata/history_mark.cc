#include "common/data/metadata/history_mark.h"

#include <string>

#include "absl/strings/str_cat.h"

namespace conclave {

HistoryMark HistoryMark::FromProto(const v1::HistoryMark& proto) {
  return {QuorumId::FromBytes(proto.quorum_id()).value_or(QuorumId()),
          {LogIndex(proto.position().index()), Term(proto.position().term())},
          proto.changed_unix_ms(),
          proto.term_started_unix_ms()};
}

v1::HistoryMark HistoryMark::ToProto() const {
  v1::HistoryMark proto;
  if (!quorum.IsNone()) proto.set_quorum_id(quorum.ToBytes());
  proto.mutable_position()->set_index(position.index.value());
  proto.mutable_position()->set_term(position.term.value());
  proto.set_changed_unix_ms(changed_unix_ms);
  proto.set_term_started_unix_ms(term_started_unix_ms);
  return proto;
}

std::string ToString(const HistoryMark& mark) {
  if (mark.quorum.IsNone()) return "an unknown quorum";
  return absl::StrCat("quorum ", mark.quorum.ToString(), " at index ", mark.position.index.value(),
                      " (term ", mark.position.term.value(), ")");
}

}  // namespace conclave
