// Stands in for Pacemaker's cibadmin where no cluster runs: the requests that cluster_record.cpp
// makes, on the file cib.xml beside the program, one at a time. cluster_record_test.cpp holds it to
// the real one on real nodes (ci/tests/pacemaker/no_shared_folder_test.sh).
#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>
#include <iostream>
#include <pugixml.hpp>
#include <string>
#include <string_view>
#include <vector>

namespace {

constexpr int no_such_object = 105;
constexpr int exists_already = 108;
constexpr int not_connected = 102;

std::string after(const std::vector<std::string>& words, std::string_view option) {
  for (std::size_t i = 0; i + 1 < words.size(); ++i) {
    if (words[i] == option) return words[i + 1];
  }
  return {};
}

int fail(const char* what, int code) {
  std::fprintf(stderr, "Call cib_%s failed\n", what);
  return code;
}

int query(const pugi::xml_document& cib, const std::string& path) {
  const pugi::xpath_node_set found = cib.select_nodes(path.c_str());
  if (found.empty()) return fail("query: No such device or address", no_such_object);
  if (found.size() > 1) std::cout << "<xpath-query>\n";
  for (const pugi::xpath_node& one : found) one.node().print(std::cout, "  ");
  if (found.size() > 1) std::cout << "</xpath-query>\n";
  return 0;
}

int create(pugi::xml_document& cib, const pugi::xml_node& element) {
  pugi::xml_node section = cib.child("cib").child("configuration").child("crm_config");
  const char* id = element.attribute("id").value();
  if (section.find_child_by_attribute(element.name(), "id", id)) {
    return fail("create: File exists", exists_already);
  }
  section.append_copy(element);
  return 0;
}

int replace(pugi::xml_document& cib, const std::string& path, const pugi::xml_node& element) {
  const pugi::xml_node found = cib.select_node(path.c_str()).node();
  if (!found) return fail("replace: No such device or address", no_such_object);
  pugi::xml_node parent = found.parent();
  parent.append_copy(element);
  parent.remove_child(found);
  return 0;
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> words(argv + 1, argv + argc);
  const auto file = std::filesystem::path(argv[0]).parent_path() / "cib.xml";
  const int lock = ::open(file.c_str(), O_RDONLY);
  if (lock < 0) return fail("signon: Transport endpoint is not connected", not_connected);
  ::flock(lock, LOCK_EX);
  pugi::xml_document cib;
  cib.load_file(file.c_str());
  pugi::xml_document given;
  given.load_string(after(words, "--xml-text").c_str());
  const std::string path = after(words, "--xpath");
  // 2.1.5 cannot read its own message then, and never answers.
  for (const std::string& text :
       {path, std::string(given.first_child().attribute("value").value())}) {
    bool is_escaped = true;
    for (const char c : text) {
      is_escaped = is_escaped && static_cast<unsigned char>(c) < 0x80;
      if (c == '"' && !is_escaped) return fail("a quote behind a character beyond ASCII", 1);
    }
  }
  if (words.at(0) == "--query") return query(cib, path);
  int end = 1;
  if (words.at(0) == "--create") end = create(cib, given.first_child());
  if (words.at(0) == "--replace") end = replace(cib, path, given.first_child());
  if (words.at(0) == "--delete") {
    const pugi::xml_node found = cib.select_node(path.c_str()).node();
    if (found) found.parent().remove_child(found);
    end = 0;
  }
  return end == 0 && !cib.save_file(file.c_str()) ? 1 : end;
}
