#include "agent/command/lifecycle/edit_command.hpp"

#include "agent/cluster/gds/cluster_commands.hpp"
#include "agent/cluster/node/joined_nodes.hpp"
#include "agent/cluster/survey/cluster_sight.hpp"
#include "agent/command/lifecycle/capacity_command.hpp"
#include "agent/command/lifecycle/definition_command.hpp"
#include "agent/command/lifecycle/foreground_program.hpp"
#include "agent/command/status/guest_places.hpp"
#include "agent/system/config/text_file.hpp"
#include "agent/system/process/command_run.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>

namespace xvm::agent {
namespace {

// The text that is being edited. A directory of its own keeps it private whatever the editor does,
// and /var/tmp survives a reboot. It is only removed on request.
class Draft {
 public:
  Draft(const std::string& resource, const std::string& text) {
    const char* const chosen = std::getenv("TMPDIR");
    std::string directory = fmt::format("{}/xvm-edit.XXXXXX",
                                        chosen != nullptr && *chosen == '/' ? chosen : "/var/tmp");
    if (::mkdtemp(directory.data()) == nullptr) {
      trouble = failed_status("create", directory, errno).text;
      return;
    }
    path = fmt::format("{}/{}.xml", directory, resource);
    trouble = open_folder(directory).folder.replace(resource + ".xml", text).text;
  }

  void remove() const {
    if (path.empty()) return;
    std::error_code ignored;
    std::filesystem::remove_all(std::filesystem::path(path).parent_path(), ignored);
  }

  std::string path;
  std::string trouble;
};

std::string editor_command() {
  for (const char* variable : {"VISUAL", "EDITOR"}) {
    const char* const command = std::getenv(variable);
    if (command != nullptr && *command != '\0') return command;
  }
  return ::access("/usr/bin/editor", X_OK) == 0 ? "editor" : "vi";
}

bool wants_to_edit_again() {
  if (::isatty(STDIN_FILENO) == 0 || ::isatty(STDERR_FILENO) == 0) return false;
  std::fputs("Edit again? [Y/n] ", stderr);
  std::string answer;
  return std::getline(std::cin, answer) && !answer.starts_with('n') && !answer.starts_with('N');
}

// libvirt's parser ignores an element that it does not know. Empty also without the validator.
std::string schema_violation(const std::string& path) {
  constexpr int invalid = 3;
  const CommandRun run = run_command({.program = "/usr/bin/virt-xml-validate",
                                      .words = {std::filesystem::absolute(path), "domain"}});
  const bool is_invalid = run.end == CommandEnd::exited && run.number == invalid;
  if (!is_invalid) return {};
  // Its last line only says that the file fails.
  std::string errors = run.errors.substr(0, run.errors.rfind('\n', run.errors.size() - 2));
  std::ranges::replace(errors, '\n', ' ');
  return text::one_line(errors);
}

class EditCommand {
 public:
  explicit EditCommand(const EditWishes& wishes) : wishes_(wishes) {}

  int run() {
    if (wishes_.file.empty()) return use_editor();
    std::error_code unknown;
    const bool is_stream = wishes_.file == "-" || std::filesystem::is_fifo(wishes_.file, unknown);
    return is_stream ? use_stream() : tell(apply({.file = wishes_.file}));
  }

 private:
  // The guest may migrate while the editor is open, so its places are found again each time.
  DefinitionEnd obey(DefinitionOrder order) {
    Options o = wishes_.options;
    if (std::string wrong = complete(o); !wrong.empty()) return {false, std::move(wrong)};
    resource_ = o.resource;
    if (!cluster_commands_present(o.cluster_commands)) {
      o.joined = JoinedNodes(CrmMon(crm_mon_bound_ms).status()).of(o);
    }
    const auto places = find_places(o);
    if (!places) return {false, places.error()};
    order.forces = wishes_.forces;
    order.only_checks = order.only_checks || wishes_.is_dry_run;
    order.keeps_name = true;
    order.uris = uris_of_nodes(o);
    return obey_definition_order(*places, order);
  }

  DefinitionEnd apply(DefinitionOrder order) {
    if (wishes_.is_dry_run) tried_ = read_text_file(order.file).text;
    const std::string violation = wishes_.forces ? "" : schema_violation(order.file);
    if (violation.empty()) return obey(std::move(order));
    // Some definitions that libvirt itself has written do not match its schema.
    const Draft current("current", obey({}).definition);
    const bool was_valid = schema_violation(current.path).empty();
    current.remove();
    order.only_checks = was_valid;
    DefinitionEnd end = obey(std::move(order));
    if (!was_valid || !end.is_done) return end;
    return {false,
            fmt::format("the XML does not match libvirt's schema ({}); correct it, or add --force",
                        violation)};
  }

  int tell(const DefinitionEnd& end) const {
    if (!end.is_done) return complain(end.message);
    print(end.message + "\n");
    if (!wishes_.is_dry_run || !tried_.empty()) update_need_and_warn(resource_, tried_);
    return all_is_well;
  }

  int conclude(const Draft& draft, int code) const {
    if (code == all_is_well && !(wishes_.is_dry_run && wishes_.file.empty())) {
      draft.remove();
    } else {
      std::fflush(stdout);
      complain(fmt::format("your changes are saved in {0}; to retry: xvm edit {1} --file {0}",
                           shell_quoted(draft.path), shell_quoted(resource_)));
    }
    return code;
  }

  int use_stream() {
    constexpr std::size_t too_much = std::size_t{2} * 1024 * 1024;
    std::ifstream pipe;
    if (wishes_.file != "-") pipe.open(wishes_.file);
    std::istream& in = wishes_.file == "-" ? std::cin : pipe;
    std::string text(too_much, '\0');
    in.read(text.data(), too_much);
    text.resize(static_cast<std::size_t>(in.gcount()));
    const std::string origin = wishes_.file == "-" ? "standard input" : wishes_.file;
    if (text.empty()) return complain(origin + " is empty");
    if (text.size() == too_much) return complain(origin + " is too large for a definition");
    resource_ = wishes_.options.resource;
    const Draft draft("guest", text);
    if (!draft.trouble.empty()) return complain(draft.trouble);
    return conclude(draft, tell(apply({.file = draft.path, .origin = origin})));
  }

  int use_editor() {
    const DefinitionEnd current = obey({});
    if (!current.is_done) return complain(current.message);
    // An edit of an outdated definition would outrank the later one.
    if (!current.message.empty() && !wishes_.forces) {
      return complain(fmt::format("{}: {}; or add --force", resource_, current.message));
    }
    const Draft draft(resource_, current.definition);
    if (!draft.trouble.empty()) return complain(draft.trouble);
    const std::string editor = editor_command();
    for (;;) {
      const int status = run_in_foreground({"/bin/sh", "-c", editor + " \"$1\"", "sh", draft.path});
      const bool is_changed = read_text_file(draft.path).text != current.definition;
      const int code = status == 0
                           ? all_is_well
                           : complain(fmt::format("the editor '{}' failed; {} is not changed",
                                                  editor, resource_));
      if (!is_changed) {
        draft.remove();
        if (status == 0) print(resource_ + ": not changed\n");
        return code;
      }
      if (status != 0) return conclude(draft, code);
      const DefinitionEnd end = apply({.file = draft.path, .replaces = current.definition});
      const int told = tell(end);
      if (end.is_done || end.is_conflict || !wants_to_edit_again()) return conclude(draft, told);
    }
  }

  const EditWishes& wishes_;
  std::string resource_;
  std::string tried_;  // the XML of a dry run
};

}  // namespace

int edit_guest(const EditWishes& wishes) { return EditCommand(wishes).run(); }

}  // namespace xvm::agent
