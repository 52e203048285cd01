#ifndef CONCLAVE_COMMON_NETWORK_BUCKET_S3_XML_ELEMENTS_H_
#define CONCLAVE_COMMON_NETWORK_BUCKET_S3_XML_ELEMENTS_H_

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace conclave::bucket {

// The texts of a small XML document, such as an answer of S3. Attributes are ignored.
class XmlElements {
 public:
  // Returns nullopt if `xml` is not well-formed, has a DOCTYPE, or is unusually large or deep.
  static std::optional<XmlElements> Parse(std::string_view xml);

  // A path names the root and all elements below it, as in "Error/Code".
  //
  // Returns the texts of all elements with this path, in the order of the document.
  std::vector<std::string> All(const std::string& path) const;
  // Returns the text of the first element with this path; empty if there is none.
  std::string First(const std::string& path) const;

 private:
  std::map<std::string, std::vector<std::string>> texts_;
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_COMMON_NETWORK_BUCKET_S3_XML_ELEMENTS_H_
