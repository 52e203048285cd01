#ifndef CONCLAVE_TOOLS_CONSOLE_PAGE_PAGE_FILES_H_
#define CONCLAVE_TOOLS_CONSOLE_PAGE_PAGE_FILES_H_

namespace conclave::tools::console {

// The files of the page. The build bundles them and generates the definitions.
extern const char kPageHtml[];
extern const char kPageScript[];
extern const char kPageStyles[];
extern const char kPageIcon[];

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_PAGE_PAGE_FILES_H_
