#include "model/trace/report_page.hpp"

namespace xvm::trace {

void put_json(std::string& page, std::string_view json) {
  for (const char c : json) {
    if (c == '<') {
      page += "\\u003c";
    } else {
      page += c;
    }
  }
}

// Places are looked for in the template alone: the data may hold anything.
std::string report_page(const PagePart& put_timeline, const PagePart& put_entries) {
  std::string page;
  std::string_view rest = report_html;
  for (;;) {
    const std::size_t at = rest.find("{{");
    const std::size_t end = at == std::string_view::npos ? at : rest.find("}}", at);
    page += rest.substr(0, at);
    if (end == std::string_view::npos) return page;
    const std::string_view place = rest.substr(at + 2, end - at - 2);
    if (place == "style") page += report_css;
    if (place == "script") page += report_js;
    if (place == "timeline") put_timeline(page);
    if (place == "entries") put_entries(page);
    rest.remove_prefix(end + 2);
  }
}

}  // namespace xvm::trace
