// Stands in for Pacemaker's attrd_updater where no cluster runs. The node is the program's
// directory; a value is the file ../attributes/NAME/NODE. node_record_test.cpp holds it to the real
// one on real nodes (ci/tests/pacemaker/no_shared_folder_test.sh).
#include <fcntl.h>
#include <sys/file.h>

#include <filesystem>
#include <fstream>
#include <iostream>
#include <string>
#include <string_view>

namespace {

constexpr int no_such_attribute = 105;
constexpr int not_connected = 102;

int query(const std::filesystem::path& values) {
  if (!exists(values)) return no_such_attribute;
  for (const auto& entry : std::filesystem::directory_iterator(values)) {
    std::string value;
    std::getline(std::ifstream(entry.path()), value);
    std::cout << "name=\"" << values.filename().string() << "\" host=\""
              << entry.path().filename().string() << "\" value=\"" << value << "\"\n";
  }
  return 0;
}

}  // namespace

int main(int argc, char** argv) {
  const auto home = std::filesystem::path(argv[0]).parent_path();
  const auto all = home.parent_path() / "attributes";
  const int lock = ::open(all.c_str(), O_RDONLY);
  if (lock < 0 || argc < 5) return not_connected;
  ::flock(lock, LOCK_EX);
  const auto values = all / argv[2];
  if (std::string_view(argv[3]) == "--query") return query(values);
  const auto value_of = [](std::string_view word) {
    return word.find('=') == std::string_view::npos ? "" : word.substr(word.find('=') + 1);
  };
  create_directories(values);
  std::ofstream(values / (argc > 5 ? std::string(value_of(argv[5])) : home.filename().string()))
      << value_of(argv[4]);
  return 0;
}
