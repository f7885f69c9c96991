// Whether a post-copy migration whose call failed is resumed. The guest lives on both nodes and
// cannot go back, so only an answer ends the attempts, never silence.
//
//   judge_post_copy({.source = {}}) == PostCopyMove::look_again
#pragma once

#include "model/vocabulary/observation.hpp"

#include <cstdint>

namespace xvm::node {

// In migrate_to, whose timeout is sized for the whole copy. The guest hangs meanwhile.
inline constexpr std::int64_t post_copy_resume_timeout_ms = 270'000;

struct PostCopyView {
  Observation source{};
  Seen target = Seen::unknown;
  bool target_is_fenced = false;
};

enum class PostCopyMove : std::uint8_t { resume, look_again, give_up };

constexpr PostCopyMove judge_post_copy(const PostCopyView& v) {
  if (v.target_is_fenced || proves_inactive(v.target)) return PostCopyMove::give_up;
  if (classify(v.source) == Seen::unknown) return PostCopyMove::look_again;
  return v.source.pause == PauseReason::postcopy ? PostCopyMove::resume : PostCopyMove::give_up;
}

// After a resume that has failed in the end. If it has run for a while, this is a new break, and
// gets the whole timeout again. A call to a silent target takes long too.
constexpr bool is_new_break(const PostCopyView& before, std::int64_t resume_ms) {
  return before.target != Seen::unknown && resume_ms >= 10'000;
}

}  // namespace xvm::node
