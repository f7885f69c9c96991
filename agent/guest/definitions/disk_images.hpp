// The images that a definition (domain XML or an xl configuration) has its guest write to. Pure.
#pragma once

#include "model/definitions/version.hpp"
#include "model/text/foreign_text.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

struct DiskImage {
  std::string disk{};  // "vda"; in an xl configuration its path
  std::string path{};  // empty: no file or device, as a network disk
  std::string format{};
  friend bool operator==(const DiskImage&, const DiskImage&) = default;
};

struct WritableDisk {
  DiskImage image{};
  std::string pool{};  // with `volume`: only libvirt knows the path
  std::string volume{};
  std::string name{};    // of a network disk
  std::string source{};  // tells one image from another, of whatever kind
};

std::vector<WritableDisk> disks_written_by(std::string_view definition);

// For people: "/srv/a.qcow2, vdb".
std::string list_of_disks(const std::vector<WritableDisk>& disks);

// The targets of the block copies in a running domain's XML.
std::vector<DiskImage> block_copies_in(std::string_view live_xml);

// Whether each disk that both have is the same image, lies on the other's by the XML, or is one of
// the `copies`.
bool has_related_disks(std::string_view definition, std::string_view other,
                       const std::vector<DiskImage>& copies);

// The scratch and target files in the XML of a backup job.
std::vector<std::string> files_of_backup(std::string_view backup_xml);

definitions::Mark mark_of_definition(std::string_view definition);

// The definition with that image on its disk. libvirt reads the backing chain from the image.
Checked<std::string> with_image(std::string_view definition, const DiskImage& image);

}  // namespace xvm::agent
