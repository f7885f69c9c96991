#include "agent/command/check/cluster_inquiry.hpp"

#include "agent/cluster/gds/cluster_commands.hpp"
#include "agent/cluster/node/joined_nodes.hpp"
#include "agent/cluster/ocf/corosync_review.hpp"
#include "agent/cluster/ocf/guest_nodes.hpp"
#include "agent/cluster/ocf/meta_data.hpp"
#include "agent/cluster/ocf/other_agents.hpp"
#include "agent/cluster/ocf/own_name.hpp"
#include "agent/cluster/rehearsal/storage_markers.hpp"
#include "agent/cluster/survey/survey.hpp"
#include "agent/command/certificates/tls_examination.hpp"
#include "agent/command/check/certificate_expiry.hpp"
#include "agent/command/check/downtime_estimate.hpp"
#include "agent/command/check/failed_arrivals.hpp"
#include "agent/command/check/host_findings.hpp"
#include "agent/command/check/node_inquiry.hpp"
#include "agent/command/check/node_loss.hpp"
#include "agent/command/check/rehearsal_plan.hpp"
#include "agent/command/check/resource_group.hpp"
#include "agent/command/check/second_writers.hpp"
#include "agent/command/check/service_inquiry.hpp"
#include "agent/command/check/shared_link.hpp"
#include "agent/command/check/storage_round.hpp"
#include "agent/command/check/storage_rules.hpp"
#include "agent/command/check/tls_review.hpp"
#include "agent/guest/definitions/storage_inspection.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "agent/guest/history/history_log.hpp"
#include "agent/guest/store/cluster_record.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cibadmin.hpp"
#include "agent/pacemaker/needed_resources.hpp"
#include "agent/system/process/background_call.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <set>

namespace xvm::agent {
namespace {

constexpr std::size_t guests_at_once = 4;  // libvirtd serves five requests of a client at a time

class ClusterInquiry {
 public:
  ClusterInquiry(const Options& common, std::chrono::milliseconds timeout)
      : timeout_(timeout),
        history_(HistoryLog::of(common.state_folder)),
        is_pacemaker_(!cluster_commands_present(common.cluster_commands) &&
                      ::access(cibadmin_path, X_OK) == 0),
        crm_mon_(std::make_shared<CrmMon>(bound_ms())) {}

  ObservedCluster run(const std::vector<Options>& resources, const RehearsalWish& wish) {
    auto losses = in_background([asks = is_pacemaker_, bound = bound_ms()] {
      return asks ? ask_about_losses(bound) : PacemakerAnswers{};
    });
    auto history = in_background([log = history_] { return log.read(); });
    prepare(resources);
    connect();
    ask_about_guests();
    const PacemakerAnswers pacemaker =
        answer_by(losses, deadline())
            .value_or(PacemakerAnswers{"Pacemaker did not answer in time"});
    const RehearsalScope scope = scope_of_rehearsals(pacemaker.cib);
    ask_services(scope, wish);
    review_tls();
    ask_nodes(pacemaker.cib);
    report_unasked_nodes();
    for (const InquiredGuest& answer : *guests_) {
      cluster_.guests.push_back(answer.guest);
      add_all(answer.findings);
    }
    add_all(find_second_writers(*guests_, running_));
    ask_about_migrations();
    if (is_pacemaker_) {
      apply_losses(pacemaker, cluster_);
      add_all(find_missing_storage_rules(pacemaker.cib, *guests_));
      spare_other_agents(pacemaker.cib);
      apply_limits(scope.guests, limits_, floating_addresses(pacemaker.cib), cluster_);
      apply_trials(scope, trials_, cluster_);
      auto records = answer_by(history, deadline()).value_or(std::vector<HistoryRecord>());
      apply_failed_arrivals(scope, trials_, records, cluster_);
      if (pacemaker.trouble.empty()) review_downtimes(pacemaker, std::move(records), wish);
    }
    return std::move(cluster_);
  }

 private:
  std::uint32_t bound_ms() const { return static_cast<std::uint32_t>(timeout_.count()); }
  Clock::time_point deadline() const { return Clock::now() + timeout_; }
  // A busy node that keeps answering does not hang. Only an answer that was waited for extends the
  // time, so a question that hangs costs it once, not once for each guest behind it.
  template <class Answer>
  std::optional<Answer> await(std::future<Answer>& question, Clock::time_point& end) const {
    const bool is_in_time = Clock::now() < end;
    std::optional<Answer> answer = answer_by(question, end);
    if (answer && is_in_time) end = deadline();
    return answer;
  }
  std::string too_late() const {
    return fmt::format("no answer within {:.3g} s", bound_ms() / 1000.0);
  }
  void add_all(const std::vector<CheckFinding>& more) {
    cluster_.findings.insert(cluster_.findings.end(), more.begin(), more.end());
  }

  void add_node(const NodeAccess& node) {
    cluster_.nodes[node.name];
    if (node.is_self) cluster_.asked_on = node.name;
    if (!node.uri.empty()) by_uri_.try_emplace(node.uri, node);
  }

  void prepare(const std::vector<Options>& resources) {
    const JoinedNodes joined(is_pacemaker_ ? crm_mon_->status() : CrmStatus{});
    const CallTime time(timeout_.count());
    for (Options o : resources) {
      o.joined = joined.of(o);
      GuestQuestion question{prepare_for_reading(o, time)};
      for (const std::string& error : question.prepared.errors) {
        cluster_.findings.push_back({Severity::error, o.resource, "", error});
      }
      if (!question.prepared.errors.empty()) continue;
      const Resource& r = *question.prepared.resource;
      if (is_pacemaker_) question.cluster = crm_mon_->sight_of(r);
      if (question.cluster.order == Order::deleted) continue;
      const Hypervisors uris(r, nullptr);
      for (const NodeId node : r.node_set()) {
        question.nodes.push_back({r.node_name(node), uris.uri_of(node), node == r.self});
        add_node(question.nodes.back());
        if (is_pacemaker_ && question.cluster.member[index(node)] == false)
          silent_[uris.uri_of(node)];
      }
      if (!is_pacemaker_ && !o.config.starts_with(o.state_folder)) question.config_file = o.config;
      commands_ = o.cluster_commands;
      questions_.push_back(std::move(question));
    }
    if (questions_.empty()) add_nodes_without_guests();
  }

  // For the guests that are still to be protected.
  void add_nodes_without_guests() {
    const std::string uri = default_uri();
    const std::string self = is_pacemaker_ ? pacemaker::own_name({}, bound_ms()) : "";
    add_node({self.empty() ? host_name() : self, uri, true});
    if (!is_pacemaker_) return;
    for (const CrmNode& node : crm_mon_->status().nodes) {
      if (node.name == self || node.is_proven_dead() || !node.can_be_hypervisor) continue;
      add_node({node.name, uri_for_node(pacemaker::peer_address(uri), node.name)});
    }
  }

  // Once, so that no later round waits for a dead node again.
  void connect() {
    std::map<std::string, std::future<Resolved>> asked;
    for (const auto& [uri, node] : by_uri_) {
      if (silent_.contains(uri)) continue;
      asked[uri] = in_background(
          [there = make_hypervisor(uri, !node.is_self)] { return there->resolve("ha-xvm-check"); });
    }
    const auto end = deadline();
    for (auto& [uri, question] : asked) {
      const Resolved answer =
          answer_by(question, end).value_or(Resolved{.key = {}, .detail = too_late()});
      if (answer.outcome == CallOutcome::unknown) silent_[uri] = without_numbers(answer.detail);
    }
  }

  void ask_about_guests() {
    Questions questions;
    std::vector<std::future<InquiredGuest>> asked;
    for (GuestQuestion& question : questions_) {
      question.silent = silent_;
      asked.push_back(questions.ask(
          std::to_string(asked.size() % guests_at_once),
          [question, commands = commands_, bound = bound_ms(), crm_mon = crm_mon_]() mutable {
            if (question.cluster.manager.empty()) {
              question.cluster =
                  look_at_cluster(*question.prepared.resource, commands, bound, *crm_mon);
            }
            InquiredGuest answer = inquire_guest(question);
            add_cluster_order(question.cluster, answer);
            if (cluster_commands_present(commands)) {
              review_group({{.folder = commands}, bound}, question.prepared.resource->group,
                           answer);
            }
            return answer;
          }));
    }
    questions.begin();
    auto end = deadline();
    for (std::size_t i = 0; i < asked.size(); ++i) {
      std::optional<InquiredGuest> answer = await(asked[i], end);
      guests_->push_back(answer ? std::move(*answer) : unanswered(questions_[i]));
      if (answer) continue;
      cluster_.findings.push_back({Severity::unknown, guests_->back().guest.resource, "",
                                   "its storage or a hypervisor hangs: " + too_late()});
    }
  }

  static void add_cluster_order(const ClusterSight& sight, InquiredGuest& answer) {
    const std::string& resource = answer.guest.resource;
    if (sight.manager.empty()) {
      answer.findings.push_back(
          {Severity::unknown, resource, "", "no cluster manager answers on this node"});
    } else if (sight.order == Order::deleted) {
      answer.findings.push_back(
          {Severity::error, resource, "", "the cluster has no such resource"});
    } else if (!sight.action.empty()) {
      answer.findings.push_back({Severity::note, resource, "",
                                 "it is " + sight.action + ", so its row may be out of date"});
    }
  }

  std::string shared_directory() const {
    for (const InquiredGuest& guest : *guests_) {
      if (const auto disks = shared_disks(guest); !disks.empty())
        return directory_of_disk(disks.front());
    }
    return {};
  }

  RehearsalScope scope_of_rehearsals(const std::string& cib) const {
    RehearsalScope scope{.dependencies = dependencies_in(cib), .has_fencing = has_fencing(cib)};
    for (const InquiredGuest& guest : *guests_) scope.guests.push_back(&guest);
    for (const auto& [uri, node] : by_uri_) {
      if (!silent_.contains(uri) && is_qemu(uri)) scope.nodes.insert(node.name);
    }
    return scope;
  }

  NodeQuestion question_for(const NodeAccess& node) const {
    NodeQuestion question{.uri = questions_.front().prepared.resource->uri, .node = node.name};
    std::set<std::string> asked;
    std::set<std::string> compared;
    for (const InquiredGuest& guest : *guests_) {
      question.guests.push_back(as_examined(guest));
      for (const HostNeed& need : compared_needs(guest)) {
        if (compared.insert(question_of(need)).second) question.compared.push_back(need);
      }
      auto& images = guest.guest.home == node.name ? question.open_images : question.foreign_images;
      std::ranges::copy(guest.open_images, std::back_inserter(images));
      for (const std::string& server : guest.servers) {
        if (std::ranges::count(question.servers, server) == 0) question.servers.push_back(server);
      }
      if (node.is_self || std::ranges::count(guest.guest.nodes, node.name) == 0) continue;
      for (const HostNeed& need : guest.needs) {
        if (is_better_asked_there(need) && asked.insert(question_of(need)).second)
          question.needs.push_back(need);
      }
    }
    return question;
  }

  void ask_services(RehearsalScope scope, const RehearsalWish& wish) {
    cluster_.has_asked_services = is_pacemaker_ && !scope.nodes.empty() && !questions_.empty();
    if (!cluster_.has_asked_services && wish.is_wanted && !questions_.empty()) {
      cluster_.findings.push_back(
          {Severity::warning, "", "", "nothing was rehearsed: that needs Pacemaker and QEMU"});
    }
    if (!cluster_.has_asked_services) return;
    std::erase_if(scope.guests, [&](const InquiredGuest* one) {
      return !wish.resources.empty() &&
             std::ranges::count(wish.resources, one->guest.resource) == 0;
    });
    for (const auto& [uri, node] : by_uri_) {
      if (!scope.nodes.contains(node.name) || services_.contains(node.name)) continue;
      NodeQuestion& question = services_[node.name].first = question_for(node);
      if (!wish.is_wanted) continue;
      question.rehearsal = rehearsal_for(node.name, scope);
      question.rehearsal->is_complete = wish.resources.empty();
    }
    ask_each_service(wish);
    if (wish.is_wanted && needs_all_routes(scope, trials_)) {
      std::erase_if(services_, [this](const auto& one) { return !trials_.contains(one.first); });
      for (auto& [node, service] : services_)
        service.first.rehearsal = RehearsalOrder{stand_ins_for(node, scope, Routes::all)};
      ask_each_service(wish);
    }
    if (wish.is_wanted) return try_storage(scope);
    const auto has_rehearsed = [](const auto& of_node) { return !of_node.second.empty(); };
    if (services_.contains(cluster_.asked_on) && !trials_.contains(cluster_.asked_on) &&
        std::ranges::any_of(trials_, has_rehearsed)) {
      cluster_.findings.push_back({Severity::unknown, "", cluster_.asked_on,
                                   "the service ha-xvm did not tell the results of its rehearsal"});
    }
  }

  void ask_each_service(const RehearsalWish& wish) {
    std::map<std::string, std::future<Checked<NodeFacts>>> asked;
    auto end = deadline();
    for (const auto& [uri, node] : by_uri_) {
      if (silent_.contains(uri) || !services_.contains(node.name) || asked.contains(node.name))
        continue;
      const NodeQuestion& question = services_[node.name].first;
      if (question.rehearsal)
        end = std::max(end, deadline() + std::chrono::milliseconds(longest_answer_ms(question)));
      asked[node.name] = in_background([there = uri, question, timeout = timeout_] {
        return ask_service(there, question, timeout);
      });
    }
    for (auto& [node, question] : asked) {
      Checked<NodeFacts> facts = answer_by(question, end).value_or(Problem{.text = too_late()});
      if (facts) {
        services_[node].second = std::move((*facts).needs);
        trials_[node] = std::move((*facts).trials);
        limits_[node] = std::move((*facts).limits);
        tls_[node] = std::move((*facts).tls);
      } else if (node != cluster_.asked_on || wish.is_wanted) {
        cluster_.findings.push_back(
            {Severity::unknown, "", node,
             (wish.is_wanted ? "not rehearsed: " : "file permissions were not checked: ") +
                 facts.error().text});
      }
    }
  }

  void try_storage(const RehearsalScope& scope) {
    std::map<std::string, std::string> uris;
    for (const auto& [uri, node] : by_uri_) {
      if (trials_.contains(node.name)) uris.emplace(node.name, uri);
    }
    add_all(rehearse_storage(scope, {uris, question_for({}).uri, timeout_}, trials_));
  }

  void review_tls() {
    if (!tls_.contains(cluster_.asked_on)) {
      auto own = in_background(certificates::examine_own_tls);
      tls_[cluster_.asked_on] = answer_by(own, deadline()).value_or(TlsFacts{});
    }
    std::vector<std::string> peers;
    for (const auto& [uri, node] : by_uri_) {
      const bool connects = node.is_self || uses_tls_files(uri);
      if (connects && std::ranges::count(peers, node.name) == 0) peers.push_back(node.name);
    }
    std::vector<std::string> members;
    for (const CrmNode& node : is_pacemaker_ ? crm_mon_->status().nodes : std::vector<CrmNode>{})
      members.push_back(node.name);
    for (const auto& [node, facts] : tls_) add_all(review_admission(node, facts, peers, members));
  }

  void ask_nodes(const std::string& cib) {
    struct Asked {
      std::string resource;
      std::string node;
      std::future<std::vector<CheckFinding>> findings;
    };
    Questions questions;
    std::vector<std::pair<std::string, std::future<NodeOverview>>> overviews;
    std::vector<Asked> asked;
    auto provided = provided_by_cluster(cib);
    GuestSetting setting{is_pacemaker_ ? pacemaker::installed_agent : "", shared_directory()};
    for (const auto& [uri, node] : by_uri_) {
      if (silent_.contains(uri)) continue;
      const auto inquiry = std::make_shared<NodeInquiry>(node, tls_[node.name].migration_fault);
      inquiry->take_answers(services_[node.name].first.needs, services_[node.name].second);
      overviews.emplace_back(node.name, questions.ask(uri, [inquiry, all = guests_] {
        return inquiry->about_itself(*all);
      }));
      for (std::size_t i = 0; i < guests_->size(); ++i) {
        const InquiredGuest& guest = (*guests_)[i];
        if (std::ranges::count(guest.nodes, uri, &NodeAccess::uri) == 0) continue;
        setting.provided = provided[guest.guest.resource];
        asked.push_back({guest.guest.resource, node.name,
                         questions.ask(uri, [inquiry, all = guests_, i, setting] {
                           return inquiry->about((*all)[i], setting);
                         })});
      }
    }
    questions.begin();
    auto end = deadline();
    for (auto& [node, question] : overviews) take_overview(node, await(question, end));
    for (Asked& one : asked) {
      const CheckFinding late{Severity::unknown, one.resource, one.node,
                              "libvirt or the storage hangs there: " + too_late()};
      add_all(await(one.findings, end).value_or(std::vector{late}));
    }
  }

  void take_overview(const std::string& node, const std::optional<NodeOverview>& overview) {
    if (!overview) return cluster_.findings.push_back({Severity::unknown, "", node, too_late()});
    cluster_.nodes[node] = overview->node;
    add_all(overview->findings);
    running_.insert(running_.end(), overview->running.begin(), overview->running.end());
    for (const ProbedDomain& domain : overview->domains) {
      // A resource whose guest could not be identified may have any guest of its node.
      const auto is_it = [&](const InquiredGuest& one) {
        return one.guest.uuid == domain.uuid || (one.guest.uuid.empty() && one.guest.home == node);
      };
      const auto is_listed = [&](const UnprotectedGuest& one) {
        return one.guest == domain.name && one.node == node;
      };
      if (!domain.is_active || domain.name == "Domain-0" || std::ranges::any_of(*guests_, is_it) ||
          std::ranges::any_of(cluster_.unprotected, is_listed)) {
        continue;
      }
      cluster_.unprotected.push_back({domain.name, node});
    }
  }

  CheckFinding finding_of_silence(const std::string& resource, const NodeAccess& node) const {
    const std::string cure = uses_tls_files(node.uri) ? "xvm certificates" : "";
    return {Severity::unknown, resource, node.name,
            fmt::format("cannot connect to {} ({}): check libvirt there and the firewall", node.uri,
                        silent_.at(node.uri)),
            cure};
  }

  void report_unasked_nodes() {
    const auto is_silent = [this](const NodeAccess& node) {
      const auto found = silent_.find(node.uri);
      return found != silent_.end() && !found->second.empty();
    };
    for (const InquiredGuest& guest : *guests_) {
      for (const NodeAccess& node : guest.nodes) {
        const std::string& resource = guest.guest.resource;
        if (node.uri.empty()) {
          cluster_.findings.push_back(
              {Severity::unknown, resource, node.name,
               guest.config.peer_uri.empty()
                   ? "not checked: PEER_URI is not set"
                   : "not checked: peer_uri is none; run xvm check on that node"});
        } else if (is_silent(node)) {
          cluster_.findings.push_back(finding_of_silence(resource, node));
        }
      }
    }
    for (const auto& [uri, node] : by_uri_) {
      if (guests_->empty() && is_silent(node))
        cluster_.findings.push_back(finding_of_silence("", node));
    }
  }

  // Last, since it asks QEMU, which storage that hangs holds up.
  void ask_about_migrations() {
    Questions questions;
    std::map<std::size_t, std::future<std::optional<std::string>>> asked;
    for (std::size_t i = 0; i < guests_->size(); ++i) {
      const NodeAccess home = (*guests_)[i].home();
      if (home.name.empty() || silent_.contains(home.uri) || (*guests_)[i].definition.empty())
        continue;
      asked[i] = questions.ask(fmt::format("{} {}", home.name, i % 2),
                               [all = guests_, i] { return obstacle_to_migration((*all)[i]); });
    }
    questions.begin();
    auto end = deadline();
    for (auto& [i, question] : asked) {
      const std::optional<std::string> obstacle = await(question, end).value_or(std::nullopt);
      ObservedGuest& guest = cluster_.guests[i];
      if (!obstacle) continue;
      guest.migrates_live = obstacle->empty();
      if (!obstacle->empty())
        cluster_.findings.push_back(
            {Severity::note, guest.resource, "", "no live migration: " + *obstacle});
    }
  }

  void review_downtimes(const PacemakerAnswers& answers, std::vector<HistoryRecord> history,
                        const RehearsalWish& wish) {
    const pacemaker::CorosyncFacts corosync = pacemaker::read_corosync(answers.corosync_conf);
    const auto review_link = [link = corosync.sole_link, all = guests_] {
      return review_shared_link(link, *all);
    };
    add_all(answer_within(timeout_, review_link).value_or(std::vector<CheckFinding>()));
    pugi::xml_document cib;
    (void)pacemaker::load_cib(cib, answers.cib);
    DowntimeFacts facts{pacemaker::configuration_of(cib),
                        corosync.detection_ms,
                        {},
                        std::move(history),
                        answers.sbd_wait_s};
    if (read_lock_settings(facts.configuration).is_on()) {
      const std::set<std::string> hosts = hosts_in(crm_mon_->status());
      facts.lock_reports =
          wish.is_wanted ? rehearse_lock_release(hosts, in_seconds(60)) : read_lock_reports();
      review_failover_only(cluster_, [&] {
        for (const LockTrouble& one : lock_troubles(facts.configuration, facts.lock_reports, hosts))
          cluster_.findings.push_back({Severity::warning, "", one.node, one.text});
      });
    }
    // A remote node has no corosync.conf.
    if (!answers.corosync_conf.empty()) estimate_downtimes(facts, cluster_);
  }

  // VirtualDomain's guests are protected, although not checked.
  void spare_other_agents(const std::string& cib) {
    if (cluster_.unprotected.empty()) return;
    const std::vector<std::string> others = pacemaker::of_other_agents(crm_mon_->status());
    for (const OtherGuest& other : pacemaker::definitions_in(cib, others)) {
      const std::set<std::string> names{
          other.resource, std::filesystem::path(other.file).stem(),
          answer_within(timeout_, [path = other.file] {
            return read_any_definition(read_text_file(path).text).value_or({}).name;
          }).value_or("")};
      if (std::erase_if(cluster_.unprotected, [&](const UnprotectedGuest& one) {
            return names.contains(one.guest);
          }) == 0)
        continue;
      cluster_.findings.push_back(
          {Severity::note, other.resource, "", "not checked: another resource agent manages it",
           "xvm take-over --from VirtualDomain " + text::shell_word(other.resource)});
    }
  }

  const std::chrono::milliseconds timeout_;
  const HistoryLog history_;
  const bool is_pacemaker_;
  const std::shared_ptr<CrmMon> crm_mon_;
  const SharedConnections one_for_each_node_{};
  const SharedDirectoryScans one_for_each_directory_{};
  const RecordCache records_{};
  std::string commands_;
  std::vector<GuestQuestion> questions_;
  std::map<std::string, NodeAccess> by_uri_;
  std::map<std::string, std::string>
      silent_;  // why, by URI; empty: the cluster knows it is offline
  // Shared with threads that may outlive this object; not changed once they run.
  const std::shared_ptr<std::vector<InquiredGuest>> guests_ =
      std::make_shared<std::vector<InquiredGuest>>();
  std::map<std::string, std::pair<NodeQuestion, std::vector<UnmetNeed>>> services_;  // by node
  NodeTrials trials_;
  std::map<std::string, HostLimits> limits_;
  std::map<std::string, TlsFacts> tls_;
  std::vector<RunningGuest> running_;
  ObservedCluster cluster_;
};

}  // namespace

ObservedCluster inquire_cluster(const std::vector<Options>& resources, const Options& common,
                                std::chrono::milliseconds timeout, const RehearsalWish& rehearsal) {
  return ClusterInquiry(common, timeout).run(resources, rehearsal);
}

}  // namespace xvm::agent
