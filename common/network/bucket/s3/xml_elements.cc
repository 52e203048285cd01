#include "common/network/bucket/s3/xml_elements.h"

#include <expat.h>

#include <cstddef>
#include <memory>
#include <utility>

namespace conclave::bucket {
namespace {

constexpr size_t kMaxXmlBytes = size_t{16} << 20;
constexpr size_t kMaxXmlElements = 100'000;
constexpr size_t kMaxXmlPathBytes = 256;

struct XmlWalk {
  XML_Parser parser;
  std::map<std::string, std::vector<std::string>>& texts;
  // The path and the text of each open element, the innermost last.
  std::vector<std::pair<std::string, std::string>> open = {};
  size_t elements = 0;
};

void BeginElement(void* state, const XML_Char* name, const XML_Char**) {
  XmlWalk& walk = *static_cast<XmlWalk*>(state);
  walk.open.emplace_back(walk.open.empty() ? name : walk.open.back().first + "/" + name, "");
  if (++walk.elements > kMaxXmlElements || walk.open.back().first.size() > kMaxXmlPathBytes) {
    XML_StopParser(walk.parser, XML_FALSE);
  }
}

void EndElement(void* state, const XML_Char*) {
  XmlWalk& walk = *static_cast<XmlWalk*>(state);
  walk.texts[walk.open.back().first].push_back(std::move(walk.open.back().second));
  walk.open.pop_back();
}

void AddText(void* state, const XML_Char* text, int size) {
  static_cast<XmlWalk*>(state)->open.back().second.append(text, static_cast<size_t>(size));
}

// The entities of a DOCTYPE could make a small document huge.
void RefuseDoctype(void* state, const XML_Char*, const XML_Char*, const XML_Char*, int) {
  XML_StopParser(static_cast<XmlWalk*>(state)->parser, XML_FALSE);
}

}  // namespace

std::optional<XmlElements> XmlElements::Parse(std::string_view xml) {
  const std::unique_ptr<XML_ParserStruct, decltype(&XML_ParserFree)> parser(
      XML_ParserCreate(nullptr), &XML_ParserFree);
  if (parser == nullptr || xml.size() > kMaxXmlBytes) return std::nullopt;
  XmlElements elements;
  XmlWalk walk = {parser.get(), elements.texts_};
  XML_SetUserData(parser.get(), &walk);
  XML_SetElementHandler(parser.get(), &BeginElement, &EndElement);
  XML_SetCharacterDataHandler(parser.get(), &AddText);
  XML_SetStartDoctypeDeclHandler(parser.get(), &RefuseDoctype);
  if (XML_Parse(parser.get(), xml.data(), static_cast<int>(xml.size()), XML_TRUE) != XML_STATUS_OK)
    return std::nullopt;
  return elements;
}

std::vector<std::string> XmlElements::All(const std::string& path) const {
  const auto found = texts_.find(path);
  return found == texts_.end() ? std::vector<std::string>() : found->second;
}

std::string XmlElements::First(const std::string& path) const {
  const auto found = texts_.find(path);
  return found == texts_.end() ? "" : found->second.front();
}

}  // namespace conclave::bucket
