#include "agent/command/check/cures.hpp"

#include "model/text/foreign_text.hpp"

#include <fmt/format.h>

namespace xvm::agent {
namespace {

// `kind`: net or pool.
std::string cure_of_object(const std::string& kind, const UnmetNeed& unmet, const CureContext& c) {
  const std::string name = text::shell_word(unmet.need.name);
  const auto order = [&](const char* verb) {
    return c.node.virsh(fmt::format("{}-{} {}", kind, verb, name));
  };
  std::string start = order("start") + " && " + order("autostart");
  if (unmet.how == Shortfall::inactive) return start;
  if (unmet.how != Shortfall::missing || c.home.uri.empty()) return {};
  return fmt::format("{} | {} && {}",
                     c.home.virsh(fmt::format("{}-dumpxml --inactive {}", kind, name)),
                     c.node.virsh(kind + "-define /dev/stdin"), start);
}

std::string cure_of_port_group(const HostNeed& need, const CureContext& c) {
  const std::string name = text::shell_word(need.name);
  const std::string query = text::shell_word(fmt::format("//portgroup[@name=\"{}\"]", need.detail));
  return fmt::format(
      "{} | {}", c.home.virsh(fmt::format("net-dumpxml {} --xpath {}", name, query)),
      c.node.virsh(fmt::format("net-update {} add portgroup /dev/stdin --live --config", name)));
}

// libvirt does not give out a private value, and from 12.1 on it encrypts the file. If neither can
// be read, no empty value may be set.
std::string cure_of_secret(const UnmetNeed& unmet, const CureContext& c) {
  const std::string uuid = text::shell_word(c.secret_uuid);
  std::string value =
      fmt::format(R"sh((value=$({} 2>/dev/null || {}) && printf %s "$value" | {}))sh",
                  c.home.virsh("-q secret-get-value " + uuid),
                  c.home.shell(fmt::format("cat /etc/libvirt/secrets/{}.base64", uuid)),
                  c.node.virsh(fmt::format("secret-set-value {} --file /dev/stdin", uuid)));
  if (unmet.how == Shortfall::incomplete) return value;
  return fmt::format("{} | {} && {}", c.home.virsh("secret-dumpxml " + uuid),
                     c.node.virsh("secret-define /dev/stdin"), value);
}

// `options`: of the tar that reads.
std::string copy_from_home(const std::string& path, const char* options, const CureContext& c) {
  return fmt::format(
      "{} | {}",
      c.home.shell(fmt::format("tar -C / {} -- {}", options, text::shell_word(path.substr(1)))),
      c.node.shell("tar -C / -xf -"));
}

std::string cure_of_path(const UnmetNeed& unmet, const CureContext& c, std::string& text) {
  const HostNeed& need = unmet.need;
  const bool has_donor = !c.home.uri.empty() && c.home.name != c.node.name;
  if (need.is_removable && !need.is_written && !c.home.uri.empty()) {
    text += ": eject the medium, or move it to shared storage";
    return c.home.virsh(fmt::format("change-media {} {} --eject --force --live --config",
                                    text::shell_word(c.guest), text::shell_word(need.target)));
  }
  if (need.name.ends_with("/virtiofsd")) {
    text += ": install virtiofsd there";
    return {};
  }
  const bool is_device = need.name.starts_with("/dev/");
  if ((need.is_written || need.element == "filesystem") && !is_device) {
    text += ": mount the shared storage that holds it";
    return c.node.shell("mount -a");
  }
  if (need.element == "disk" && is_device) {
    text += ": attach the shared device to that node";
    return {};
  }
  if (unmet.how != Shortfall::missing || !has_donor || is_device) return {};
  if (need.kind == HostNeed::Kind::directory)
    return copy_from_home(need.name, "--no-recursion -chf -", c);
  return need.kind == HostNeed::Kind::image ? copy_from_home(need.name, "-chSf -", c) : "";
}

// Empty: only a change of the definition helps, or of the hardware.
std::string cure_on_node(const UnmetNeed& unmet, const CureContext& c, std::string& text) {
  using Kind = HostNeed::Kind;
  const bool has_donor = !c.home.uri.empty() && c.home.name != c.node.name;
  if (unmet.local_cure.starts_with("ip link"))
    text += ": create it, then attach its uplink and make it persistent";
  if (!unmet.local_cure.empty()) return c.node.shell(unmet.local_cure);
  const std::string name = text::shell_word(unmet.need.name);
  switch (unmet.need.kind) {
    case Kind::image:
    case Kind::file:
    case Kind::directory: return cure_of_path(unmet, c, text);
    case Kind::pool:
      if (unmet.how == Shortfall::unusable) return c.node.shell("mount -a");
      if (unmet.how == Shortfall::incomplete) return c.node.virsh("pool-refresh " + name);
      return cure_of_object("pool", unmet, c);
    case Kind::network:
      if (unmet.how != Shortfall::incomplete) return cure_of_object("net", unmet, c);
      return has_donor ? cure_of_port_group(unmet.need, c) : "";
    case Kind::filter:
      if (!has_donor) return {};
      return c.home.virsh("nwfilter-dumpxml " + name) + " | " +
             c.node.virsh("nwfilter-define /dev/stdin");
    case Kind::secret: return has_donor && !c.secret_uuid.empty() ? cure_of_secret(unmet, c) : "";
    default: return {};
  }
}

}  // namespace

std::string NodeAccess::shell(const std::string& command) const {
  return is_self ? command
                 : fmt::format("ssh {} {}", text::shell_word(name), text::shell_word(command));
}

std::string NodeAccess::virsh(const std::string& arguments) const {
  return fmt::format("virsh -c {} {}", text::shell_word(uri), arguments);
}

CheckFinding finding_of(const UnmetNeed& unmet, const CureContext& context) {
  const HostNeed& need = unmet.need;
  CheckFinding found{Severity::error, context.resource, context.node.name, unmet.text};
  if (!need.target.empty()) found.text += fmt::format(" (disk {})", need.target);
  if (need.weight == HostNeed::Weight::optional) {
    const bool matters = need.is_written || need.kind == HostNeed::Kind::network;
    found.severity = matters ? Severity::warning : Severity::advice;
    found.text += "; the guest would start without it";
  } else if (unmet.how == Shortfall::unknown) {
    found.severity = Severity::unknown;
  }
  if (unmet.how == Shortfall::unknown) return found;
  const std::size_t unadvised = found.text.size();
  found.cure = cure_on_node(unmet, context, found.text);
  if (found.cure.empty() && found.text.size() == unadvised && !need.element.empty()) {
    found.text += fmt::format(": {} it there, or change <{}> in the definition",
                              unmet.how == Shortfall::in_use ? "free" : "provide", need.element);
    found.cure = "xvm edit " + text::shell_word(context.resource);
  }
  return found;
}

}  // namespace xvm::agent
