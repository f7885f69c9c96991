// The page that draws a timeline, of a trace or of `xvm history`: one HTML file that needs nothing
// else. Style, script and data are inside, and its content policy forbids every request.
#pragma once

#include <functional>
#include <string>
#include <string_view>

namespace xvm::trace {

// The files of report/ as the build embeds them (cmake/embed.cmake).
extern const std::string_view report_html;
extern const std::string_view report_css;
extern const std::string_view report_js;

// Appends JSON so that no '<' in it can end the script element.
void put_json(std::string& page, std::string_view json);

// Each appends with put_json(): the object that report/timeline.js reads, and an array with the
// details of each of its events.
using PagePart = std::function<void(std::string& page)>;
std::string report_page(const PagePart& put_timeline, const PagePart& put_entries);

}  // namespace xvm::trace
