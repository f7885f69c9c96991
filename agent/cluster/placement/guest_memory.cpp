#include "agent/cluster/placement/guest_memory.hpp"

#include "agent/hypervisor/host_needs.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

namespace xvm::agent {
namespace {

// libvirt's units are the same everywhere, and read_definition() knows them.
std::int64_t kib_in_unit_of(pugi::xml_node element, unsigned long long amount) {
  const auto read =
      read_definition(fmt::format("<domain><name>-</name><memory unit='{}'>{}</memory></domain>",
                                  element.attribute("unit").value(), amount));
  return static_cast<std::int64_t>(read.value_or({}).memory_kib);
}

std::int64_t kib_in_attribute(pugi::xml_node element, const char* name) {
  return kib_in_unit_of(element, element.attribute(name).as_ullong());
}

std::int64_t kib_in_text(pugi::xml_node element) {
  return kib_in_unit_of(element, element.text().as_ullong());
}

// As libvirt chooses: the size that names the guest's NUMA cell, or else the one that names none.
// 0: ordinary pages.
std::int64_t page_kib_of(unsigned cell, pugi::xml_node huge_pages, std::int64_t usual_page_kib) {
  if (huge_pages && !huge_pages.child("page")) return usual_page_kib;
  std::int64_t of_other_cells = 0;
  for (const pugi::xml_node page : huge_pages.children("page")) {
    if (!page.attribute("nodeset")) of_other_cells = kib_in_attribute(page, "size");
    if (std::ranges::count(members_of_set(page.attribute("nodeset").value()), cell) > 0)
      return kib_in_attribute(page, "size");
  }
  return of_other_cells;
}

// NVDIMMs and virtio-pmem are files, and SGX has memory of its own.
std::int64_t kib_taken_by(pugi::xml_node device) {
  const std::string_view model = device.attribute("model").value();
  const pugi::xml_node target = device.child("target");
  if (model == "nvdimm" || model == "virtio-pmem" || model == "sgx-epc") return 0;
  if (model != "virtio-mem") return kib_in_text(target.child("size"));
  return std::max(kib_in_text(target.child("requested")), kib_in_text(target.child("current")));
}

}  // namespace

placement::Amounts memory_of_domain(pugi::xml_node domain, std::int64_t usual_page_kib) {
  const pugi::xml_node huge_pages = domain.child("memoryBacking").child("hugepages");
  const auto page_of = [&](unsigned cell) { return page_kib_of(cell, huge_pages, usual_page_kib); };
  placement::Amounts pools;
  const auto add = [&](std::int64_t kib, std::int64_t page_kib) {
    if (kib <= 0) return;
    const bool is_huge = page_kib > ::sysconf(_SC_PAGESIZE) / 1024;
    pools[is_huge ? placement::huge_pages_prefix + std::to_string(page_kib)
                  : placement::memory_name] += (kib + 1023) / 1024;
  };
  // Not <currentMemory>: a guest can take back what its balloon holds, and one without that driver
  // never gives it up. <memory> includes the largest size of each device.
  std::int64_t built_in = kib_in_text(domain.child("memory"));
  for (const pugi::xml_node device : domain.child("devices").children("memory")) {
    const pugi::xml_node target = device.child("target");
    const pugi::xml_node own_pages = device.child("source").child("pagesize");
    built_in -= kib_in_text(target.child("size"));
    add(kib_taken_by(device),
        own_pages ? kib_in_text(own_pages) : page_of(target.child("node").text().as_uint()));
  }
  const pugi::xml_node numa = domain.child("cpu").child("numa");
  if (!numa.child("cell")) add(built_in, page_of(0));
  unsigned position = 0;
  for (const pugi::xml_node cell : numa.children("cell"))
    add(kib_in_attribute(cell, "memory"), page_of(cell.attribute("id").as_uint(position++)));
  return pools;
}

}  // namespace xvm::agent
