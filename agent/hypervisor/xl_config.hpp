// The syntax of an xl domain configuration (xl.cfg(5)) and of its disks (xl-disk-configuration(5)).
//
//   auto config = parse_xl_config("disk = ['/a,raw,xvda']\ndisk += ['/b,qcow2,xvdb']");
//   if (config) for (const XlDisk& disk : writable_disks(*config)) check(disk.path, disk.format);
#pragma once

#include "model/text/foreign_text.hpp"

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

struct XlValue {
  std::string text;                // a string, or the digits of a number
  std::vector<std::string> items;  // of a list; a list within it is an empty item
  bool is_list = false;
};

struct XlConfig {
  std::map<std::string, XlValue> values;

  // A value of the other kind counts as missing.
  std::string text(const std::string& key, const char* otherwise = "") const;
  std::vector<std::string> items(const std::string& key) const;
};

// KEY = VALUE replaces, KEY += VALUE appends. The error is one line: "line 3: expected a key".
Checked<XlConfig, std::string> parse_xl_config(std::string_view text);

struct XlDisk {
  std::string path{};          // absolute; empty: no medium, or not a file or device of this node
  std::string format = "raw";  // or qcow, qcow2, vhd, qed
  bool is_writable = true;
  friend bool operator==(const XlDisk&, const XlDisk&) = default;
};

// One item of `disk`, in xl's syntax or xm's. Whether it is valid is left to the toolstack.
XlDisk parse_xl_disk(std::string_view spec);

// The files and devices of this node that the guest writes to.
std::vector<XlDisk> writable_disks(const XlConfig& config);

}  // namespace xvm::agent
