// The service's part in migrating the claims that 0.1.0 kept in the CIB (node_record.hpp): it
// migrates those that no operation has written since, and removes their property sets.
#pragma once

#include "agent/guest/store/node_record.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

namespace xvm::agent {

class ClaimMigration {
 public:
  // `await_idle`: whether Pacemaker has no transition, after a short wait.
  ClaimMigration(std::string state_folder, std::function<bool()> await_idle,
                 RecordPrograms programs = {})
      : state_folder_(std::move(state_folder)),
        await_idle_(std::move(await_idle)),
        programs_(std::move(programs)) {}

  // Tries every few seconds until the CIB has no such set, and then never asks again. Returns a
  // line for the log if there is news.
  std::string attend(std::int64_t now_s);

 private:
  std::string migrate_all();

  std::string state_folder_;
  std::function<bool()> await_idle_;
  RecordPrograms programs_;
  std::int64_t due_s_ = 0;
  bool is_done_ = false;
  std::string told_;
};

}  // namespace xvm::agent
