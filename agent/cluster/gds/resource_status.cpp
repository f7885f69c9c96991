#include "agent/cluster/gds/resource_status.hpp"

#include "agent/cluster/gds/cluster_commands.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <algorithm>
#include <system_error>

namespace xvm::agent {

namespace {

bool is_offline(const AnswerLines& state) { return state == AnswerLines{"OFFLINE"}; }

// A status that cannot be read hides no trouble, but is no reason to ask for more when all is well.
bool says_already(const AnswerLines& status, const StatusReport& report) {
  if (report.status == ResourceStatus::ok) return status.empty() || status.front() == "OK";
  return status == AnswerLines{std::string(to_text(report.status)), report.message};
}

}  // namespace

std::string show_status(const ClusterCommands& cluster, const GdsSubject& subject,
                        const StatusReport& report) {
  const std::vector<std::string> whose{"-R", subject.resource, "-G", subject.group};
  const auto question = [&](const char* tag) {
    ClusterQuestion q{"scha_resource_get", {"-O", tag}};
    q.words.insert(q.words.end(), whose.begin(), whose.end());
    return q;
  };
  const std::vector<ClusterAnswer> now =
      cluster.ask_all({question("RESOURCE_STATE"), question("STATUS")});
  if (is_offline(now[0].lines) || says_already(now[1].lines, report)) return {};
  ClusterQuestion order{"scha_resource_setstatus", whose};
  for (const std::string& word :
       {std::string("-s"), std::string(to_text(report.status)), std::string("-m"), report.message})
    order.words.push_back(word);
  const ClusterAnswer answer = cluster.ask(order);
  if (answer.end == AnswerEnd::given) return {};
  return "cannot set the resource status: " + answer.note;
}

}  // namespace xvm::agent
