// Ceph RBD images, which QEMU opens by itself. They have no path, so an *address* stands in for
// one: a name for people, a line break, and the disk's <source> element with its <auth>.
#pragma once

#include <libvirt/libvirt.h>

#include <string>
#include <vector>

namespace xvm::agent {

// The addresses of those that the guest writes to.
std::vector<std::string> rbd_images_written_by(const std::string& definition);

bool is_rbd_address(const std::string& path);

// "rbd://mon1/vms/web" for an address; any other path as it is.
std::string name_of_image(const std::string& path);

// For qemu-io --image-opts. The key is that of a secret object called "key".
std::string qemu_options_for(const std::string& address);

// The address without its image, which is the same for all that one user opens in one cluster.
std::string ceph_cluster_of(const std::string& address);
// "vms/web"
std::string rbd_image_name(const std::string& address);
// For the commands ceph and rbd, without the key.
std::vector<std::string> ceph_options_for(const std::string& address);

bool needs_ceph_key(const std::string& address);

struct CephKey {
  std::string value{};         // empty: the image needs none, or it is not told
  std::string format = "raw";  // as QEMU's secret object calls it
};
// From libvirt's secret on this node.
CephKey ceph_key_for(virConnectPtr own, const std::string& address);

// A transient storage pool is the only way to make another node's libvirt read from Ceph.
std::string probe_pool_for(const std::string& address);

// Blocks as long as that node waits for Ceph: 30 s for each step.
bool reaches_ceph(virConnectPtr node, const std::string& address);

}  // namespace xvm::agent
