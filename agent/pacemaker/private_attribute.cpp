#include "agent/pacemaker/private_attribute.hpp"

#include "agent/pacemaker/attrd_connection.hpp"
#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <sstream>
#include <utility>

namespace xvm::agent {
namespace {

// Pacemaker's exit codes (crm_exit_t).
constexpr int no_such_attribute = 105;
constexpr int no_such_attribute_in_2_1_5 = 78;
constexpr int attrd_not_connected = 102;

CommandRun run_updater(const std::string& program, std::vector<std::string> words) {
  return run_attrd_updater(program, std::move(words), 10'000, {"LC_ALL=C", "CHARSET=UTF-8"});
}

FileStatus updater_failed(const CommandRun& run) {
  const std::string words = run.errors.substr(0, run.errors.find('\n'));
  const bool is_down = run.end == CommandEnd::exited && run.number == attrd_not_connected;
  const FileFault fault = run.end == CommandEnd::not_started ? FileFault::missing
                          : is_down                          ? FileFault::stale
                                                             : FileFault::silent;
  return {fault, fmt::format("cannot access Pacemaker's node attributes: {}",
                             words.empty() ? run.note : words)};
}

// Empty values are left out, as in Pacemaker's lib/common/ipc_attrd.c.
std::string attrd_request(std::initializer_list<std::pair<const char*, std::string>> fields) {
  pugi::xml_document document;
  pugi::xml_node request = document.append_child("create_attrd_op");
  request.append_attribute("t") = "attrd";
  request.append_attribute("src") = "ha-xvm";
  for (const auto& [name, value] : fields) {
    if (!value.empty()) request.append_attribute(name) = value.c_str();
  }
  std::ostringstream text;
  request.print(text, "", pugi::format_raw);
  return text.str();
}

// Another program than Pacemaker's own stands in for the daemon as well.
AttrdReply ask_directly(const std::string& program, const std::string& request) {
  return program == attrd_updater ? ask_attrd(request, std::chrono::seconds(10)) : AttrdReply{};
}

FileStatus attrd_timed_out() {
  return {FileFault::silent, "cannot access Pacemaker's node attributes: no answer within 10 s"};
}

}  // namespace

std::optional<std::vector<NodeValue>> read_query_reply(const std::string& xml) {
  pugi::xml_document document;
  (void)document.load_string(xml.c_str());
  const pugi::xml_node reply = document.document_element();
  if (std::string_view(reply.attribute("subt").value()) != "query") return std::nullopt;
  std::vector<NodeValue> all;
  for (const pugi::xml_node node : reply.children("node")) {
    NodeValue one{node.attribute("attr_host").value(), node.attribute("attr_value").value()};
    if (one.node.empty()) return std::nullopt;
    if (!one.value.empty()) all.push_back(std::move(one));
  }
  return all;
}

std::vector<NodeValue> read_node_values(std::string_view output) {
  constexpr std::string_view host = R"(" host=")";
  constexpr std::string_view value = R"(" value=")";
  std::vector<NodeValue> all;
  while (!output.empty()) {
    std::string_view line = output.substr(0, output.find('\n'));
    output.remove_prefix(std::min(output.size(), line.size() + 1));
    if (line.find(host) == std::string_view::npos) continue;
    line.remove_prefix(line.find(host) + host.size());
    const std::size_t end = line.find(value);
    if (end == std::string_view::npos) continue;
    std::string_view text = line.substr(end + value.size());
    if (text.size() < 2 || !text.ends_with('"')) continue;
    text.remove_suffix(1);
    all.push_back({std::string(line.substr(0, end)), std::string(text)});
  }
  return all;
}

PrivateAttribute::PrivateAttribute(std::string_view name, std::string program)
    : program_(std::move(program)) {
  // Pacemaker 2.1.5 garbles what follows a character beyond ASCII in its own messages.
  for (const char c : name) {
    const auto byte = static_cast<unsigned char>(c);
    name_ += byte < 0x80 ? std::string(1, c) : fmt::format("%{:02x}", byte);
  }
}

NodeValues PrivateAttribute::read() const {
  const AttrdReply reply =
      ask_directly(program_, attrd_request({{"task", "query"}, {"attr_name", name_}}));
  if (reply.end == AttrdReply::End::timed_out) return {attrd_timed_out()};
  if (auto all = read_query_reply(reply.xml)) return {{}, std::move(*all)};
  const CommandRun run = run_updater(program_, {"--name", name_, "--query", "--all"});
  if (run.succeeded()) return {{}, read_node_values(run.output)};
  const bool is_none = run.number == no_such_attribute || run.number == no_such_attribute_in_2_1_5;
  if (run.end == CommandEnd::exited && is_none) return {};
  return {updater_failed(run)};
}

FileStatus PrivateAttribute::write(const std::string& value, const std::string& node) const {
  const AttrdReply reply = ask_directly(program_, attrd_request({{"task", "update"},
                                                                 {"attr_name", name_},
                                                                 {"attr_value", value},
                                                                 {"attr_host", node},
                                                                 {"attr_is_private", "1"}}));
  if (reply.end == AttrdReply::End::timed_out) return attrd_timed_out();
  if (reply.xml.starts_with("<ack ")) return {};
  std::vector<std::string> words{"--name", name_, "--private"};
  words.push_back(value.empty() ? "--delete" : "--update=" + value);
  if (!node.empty()) words.push_back("--node=" + node);
  const CommandRun run = run_updater(program_, std::move(words));
  return run.succeeded() ? FileStatus{} : updater_failed(run);
}

}  // namespace xvm::agent
