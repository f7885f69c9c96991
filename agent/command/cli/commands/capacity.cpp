#include "agent/command/cli/commands/capacity.hpp"

#include "agent/command/cli/commands/operation_options.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/cli/commands/typed_options.hpp"
#include "agent/command/lifecycle/capacity_command.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <fmt/format.h>

namespace xvm::agent {
namespace {

struct CapacityRequest {
  OperationRequest operation{};
  std::string mode{};
  std::string overcommit{};
  std::int64_t reserve_mib = -1;  // -1: not given
};

// With a decimal point or comma.
std::optional<double> factor_in(std::string text) {
  std::ranges::replace(text, ',', '.');
  char* end = nullptr;
  const double factor = std::strtod(text.c_str(), &end);
  return *end == '\0' && factor >= 1 && factor <= 100 ? std::optional(factor) : std::nullopt;
}

void print_capacity(const CapacityReport& report) {
  std::size_t width = 4;
  for (const NodeCapacity& one : report.nodes) width = std::max(width, one.node.size());
  const auto row = [&](const auto& node, const auto& room, const auto& used, const auto& rest) {
    print(fmt::format("{:<{}}  {:>12}  {:>8}  {}\n", node, width, room, used, rest));
  };
  row("NODE", "CAPACITY MiB", "USED MiB", "OF");
  for (const NodeCapacity& one : report.nodes) {
    row(one.node, one.capacity_mib ? std::to_string(*one.capacity_mib) : "unknown", one.used_mib,
        one.pool.substr(one.pool.find('-') + 1) + (one.is_online ? "" : " (offline)"));
  }
  print(report.is_on
            ? fmt::format("Capacity is on, with an overcommit factor of {}.\n", report.overcommit)
            : "Capacity is off, so a failover can overfill a node: xvm capacity on\n");
  if (report.reserve_mib)
    print(fmt::format("Each host keeps {} MiB for itself.\n", *report.reserve_mib));
  if (!report.waiting.empty())
    print(fmt::format("Waiting for room: {}\n", fmt::join(report.waiting, ", ")));
  for (const std::string& warning : report.warnings) print("warning: " + warning + "\n");
}

int run_capacity(CapacityRequest& request) {
  OperationRequest& operation = request.operation;
  const CapacityOrder wanted{
      factor_in(request.overcommit),
      request.reserve_mib < 0 ? std::nullopt : std::optional(request.reserve_mib)};
  if (!request.overcommit.empty() && !wanted.overcommit)
    return misused("--overcommit takes a factor from 1 to 100, such as 1.5");
  if (request.mode != "on" && (wanted.overcommit || wanted.reserve_mib))
    return misused("--overcommit and --reserve belong to xvm capacity on");
  ResourceNames none;
  if (std::string wrong = prepare_operation(operation, none); !wrong.empty())
    return report(operation, {.error = std::move(wrong)});
  if (request.mode == "on") return report(operation, switch_capacity_on(wanted, operation.order));
  if (request.mode == "off") return report(operation, switch_capacity_off(operation.order));
  const auto found = report_capacity(operation.order.crm);
  if (!found) return complain(found.error());
  operation.as_json ? print_json(*found) : print_capacity(*found);
  return found->waiting.empty() && found->warnings.empty() ? all_is_well : somebody_should_look;
}

}  // namespace

Subcommand add_capacity_command(CLI::App& app) {
  auto request = std::make_shared<CapacityRequest>();
  CLI::App* command = add_command(
      app, "capacity",
      "Show the nodes' memory, or have Pacemaker keep within it. When not all guests fit,\n"
      "those with a higher priority run. Switching it on stops and moves nothing.",
      "xvm capacity\nxvm capacity on --overcommit 1.5");
  command->add_option("MODE", request->mode, "Switch it on or off")
      ->transform(as_on_or_off)
      ->type_name("on|off");
  command
      ->add_option("--overcommit", request->overcommit, "Guests may have so many times the memory")

      ->type_name("FACTOR");
  command
      ->add_option("--reserve", request->reserve_mib, "For each host (default: 5%, at least 1024)")

      ->transform(in_mib)
      ->check(CLI::Range(std::int64_t{0}, std::int64_t{100'000'000}))
      ->type_name("MIB");
  add_consent_options(*command, request->operation.order.consent);
  add_operation_options(*command, request->operation);
  return {command, [request] { return run_capacity(*request); }};
}

}  // namespace xvm::agent
