// What a guest takes of its node's ordinary memory, and of each size of huge pages. Pure.
#pragma once

#include "model/placement/capacity.hpp"

#include <pugixml.hpp>

namespace xvm::agent {

// `domain`: that element of libvirt's XML. `usual_page_kib`: the node's default size of huge pages.
placement::Amounts memory_of_domain(pugi::xml_node domain, std::int64_t usual_page_kib);

}  // namespace xvm::agent
