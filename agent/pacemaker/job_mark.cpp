#include "agent/pacemaker/job_mark.hpp"

#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/client.hpp"
#include "agent/pacemaker/marked_attribute.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <iterator>
#include <sstream>
#include <vector>

namespace xvm::agent::pacemaker {
namespace {

constexpr const char* job_attribute = "xvm-job";
constexpr const char* request_attribute = "xvm-request";
constexpr const char* guest_request_attribute = "xvm-guest-request";
constexpr const char* requester_attribute = "xvm-requester";
constexpr const char* no_job_node = "-";

std::vector<std::string> words_of_mark(const std::string& text) {
  std::istringstream stream(text);
  return {std::istream_iterator<std::string>(stream), {}};
}

jobs::RequestId id_in(const std::vector<std::string>& words) {
  jobs::RequestId id = 0;
  for (const std::string& word : words) {
    if (word.starts_with("id=")) std::from_chars(word.data() + 3, word.data() + word.size(), id);
  }
  return id;
}

std::string id_word(jobs::RequestId id) { return id == 0 ? "" : fmt::format(" id={}", id); }

}  // namespace

JobMark read_job_mark(const std::string& text) {
  const std::vector<std::string> words = words_of_mark(text);
  if (words.size() < 4) return {};
  const auto goal = from_text<jobs::Goal>(words[0]);
  const auto state = from_text<jobs::JobState>(words[1]);
  if (!goal || !state || *state == jobs::JobState::done) return {};
  // A person's typing must not shut a guest down that was to migrate.
  const jobs::Job job{.goal = *goal, .state = *state};
  const bool is_of_shutdown = *state >= jobs::JobState::shutting_down;
  if (*state != jobs::JobState::queued && job.shuts_down() != is_of_shutdown) return {};
  if (job.may_have_arrived() && words[3] == no_job_node) return {};
  const auto has = [&](const char* flag) {
    return std::count(words.begin() + 4, words.end(), flag) > 0;
  };
  const auto name = [&](std::size_t i) { return words[i] == no_job_node ? "" : words[i]; };
  return {{.goal = *goal,
           .state = *state,
           .is_cancelled = has("cancelled"),
           .is_forced = has("forced"),
           .is_waiting = has("waiting"),
           .aborts_backup = has("abort-backup"),
           .is_overdue = has("overdue"),
           .keeps_ban = has("keep-ban"),
           .may_reboot = has("allow-reboot"),
           .id = id_in(words)},
          name(2),
          name(3)};
}

JobMark job_of(pugi::xml_node primitive) {
  JobMark mark = read_job_mark(own_meta(primitive, job_attribute));
  if (mark.job.exists()) mark.request = own_meta(primitive, request_attribute);
  return mark;
}

void set_job(pugi::xml_node primitive, const JobMark& mark) {
  const jobs::Job& job = mark.job;
  const auto word = [](const std::string& node) { return node.empty() ? no_job_node : node; };
  const std::string text = fmt::format(
      "{} {} {} {}{}{}{}{}{}{}{}{}", to_text(job.goal), to_text(job.state), word(mark.source),
      word(mark.target), job.is_cancelled ? " cancelled" : "", job.is_forced ? " forced" : "",
      job.is_waiting ? " waiting" : "", job.aborts_backup ? " abort-backup" : "",
      job.is_overdue ? " overdue" : "", job.keeps_ban ? " keep-ban" : "",
      job.may_reboot ? " allow-reboot" : "", id_word(job.id));
  set_meta(primitive, job_attribute, job.exists() ? text : "");
  set_meta(primitive, request_attribute, job.exists() ? mark.request : "");
}

void erase_job_marks(pugi::xml_node configuration) {
  const std::string path =
      fmt::format("resources//nvpair[@name='{}' or @name='{}' or @name='{}' or @name='{}']",
                  job_attribute, request_attribute, guest_request_attribute, requester_attribute);
  for (const pugi::xpath_node& mark : configuration.select_nodes(path.c_str()))
    mark.parent().remove_child(mark.node());
}

std::optional<JobMark> ask_job(const std::string& resource, std::int64_t timeout_ms) {
  const CommandRun read = CrmClient{}.within(timeout_ms).cib().query("resources");
  pugi::xml_document resources;
  if (!read.succeeded() || !resources.load_string(read.output.c_str())) return std::nullopt;
  return job_of(find_primitive(resources, resource));
}

bool has_expired_reservation(const CrmClient& crm, const std::string& self) {
  const std::string id = std::string(reservation_prefix) + self;
  std::error_code unknown;
  return !std::filesystem::exists("/run/resource-agents/" + id + ".state", unknown) && !unknown &&
         crm.cib().has("/cib/configuration/resources/primitive[@id='" + id + "']");
}

std::map<std::string, JobMark> jobs_in(pugi::xml_node configuration) {
  std::map<std::string, JobMark> all;
  for (const pugi::xpath_node& found : configuration.select_nodes("resources//primitive")) {
    if (JobMark mark = job_of(found.node()); mark.job.exists())
      all.emplace(attribute_of(found.node(), "id"), std::move(mark));
  }
  return all;
}

RequestMark request_of(pugi::xml_node primitive) {
  const std::vector<std::string> words =
      words_of_mark(own_meta(primitive, guest_request_attribute));
  const auto goal = from_text<jobs::RequestGoal>(words.size() < 3 ? "" : words[0]);
  if (!goal || *goal == jobs::RequestGoal::none) return {};
  const auto has = [&](const char* flag) {
    return std::count(words.begin() + 3, words.end(), flag) > 0;
  };
  const auto name = [&](std::size_t i) { return words[i] == no_job_node ? "" : words[i]; };
  return {{.goal = *goal,
           .consent = {has("allow-reboot"), has("allow-stop")},
           .ends_hold = has("end-hold"),
           .id = id_in(words)},
          name(1),
          name(2),
          own_meta(primitive, requester_attribute)};
}

void set_request(pugi::xml_node primitive, const RequestMark& mark) {
  const jobs::GuestRequest& request = mark.request;
  const auto word = [](const std::string& node) { return node.empty() ? no_job_node : node; };
  const std::string text = fmt::format(
      "{} {} {}{}{}{}{}", to_text(request.goal), word(mark.source), word(mark.target),
      request.consent.reboot ? " allow-reboot" : "", request.consent.stop ? " allow-stop" : "",
      request.ends_hold ? " end-hold" : "", id_word(request.id));
  set_meta(primitive, guest_request_attribute, request.exists() ? text : "");
  set_meta(primitive, requester_attribute, request.exists() ? mark.requester : "");
}

std::map<std::string, RequestMark> requests_in(pugi::xml_node configuration) {
  std::map<std::string, RequestMark> all;
  for (const pugi::xpath_node& found : configuration.select_nodes("resources//primitive")) {
    if (RequestMark mark = request_of(found.node()); mark.request.exists())
      all.emplace(attribute_of(found.node(), "id"), std::move(mark));
  }
  return all;
}

std::map<std::string, jobs::Drain> drains_in(pugi::xml_node configuration) {
  std::map<std::string, jobs::Drain> all;
  for (const pugi::xpath_node& found :
       configuration.select_nodes("nodes/node/instance_attributes/nvpair[@name='xvm-drain']")) {
    const std::vector<std::string> words = words_of_mark(found.node().attribute("value").value());
    const auto has = [&](const char* flag) { return std::ranges::count(words, flag) > 0; };
    const auto stage = from_text<jobs::DrainStage>(words.empty() ? "" : words.front());
    if (!stage || *stage == jobs::DrainStage::none) continue;
    all.emplace(attribute_of(found.node().parent().parent(), "uname"),
                jobs::Drain{*stage,
                            has("for-shutdown"),
                            {has("allow-reboot"), has("allow-stop"), has("abort-backup")},
                            has("awaited"),
                            id_in(words)});
  }
  return all;
}

std::string set_drain(pugi::xml_node cib, const std::string& node, const jobs::Drain& drain,
                      const std::string& request) {
  const std::string text = fmt::format(
      "{}{}{}{}{}{}{}", to_text(drain.stage), drain.is_for_shutdown ? " for-shutdown" : "",
      drain.consent.reboot ? " allow-reboot" : "", drain.consent.stop ? " allow-stop" : "",
      drain.consent.abort_backup ? " abort-backup" : "", drain.is_awaited ? " awaited" : "",
      id_word(drain.id));
  (void)set_node_attribute(cib, node, request_attribute, drain.exists() ? request : "");
  return set_node_attribute(cib, node, "xvm-drain", drain.exists() ? text : "");
}

std::string request_of_drain(pugi::xml_node configuration, const std::string& node) {
  const pugi::xml_node found =
      configuration.child("nodes").find_child_by_attribute("node", "uname", node.c_str());
  return found.select_node("instance_attributes/nvpair[@name='xvm-request']")
      .node()
      .attribute("value")
      .value();
}

constexpr const char* path_of_health_bans = "constraints/*[starts-with(@id, 'xvm-job-unhealthy-')]";

bool lift_health_bans(pugi::xml_node configuration) {
  const pugi::xpath_node_set bans = configuration.select_nodes(path_of_health_bans);
  for (const pugi::xpath_node& ban : bans) ban.parent().remove_child(ban.node());
  return !bans.empty();
}

std::multimap<std::string, std::string> health_bans_in(pugi::xml_node configuration) {
  std::multimap<std::string, std::string> bans;
  for (const pugi::xpath_node& found : configuration.select_nodes(path_of_health_bans))
    bans.emplace(found.node().attribute("rsc").value(), found.node().attribute("node").value());
  return bans;
}

}  // namespace xvm::agent::pacemaker
