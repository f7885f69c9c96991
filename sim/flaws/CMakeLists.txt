# Planted bugs: xvm-flaws is xvm-sim with mistakes in front of the shipped machine. model/ has no
# flags. Its stepper, its decisions and the fake's migration are compiled here once more, from their
# own sources, with their entries under other names; the flawed entries call them. Whoever links the
# objects of xvm_flaws gets no second copy of them: the linker takes no member of an archive whose
# symbols are all there, and refuses two of a kind.
set(behind_flaws
  model/definitions/ruling.cpp=rule,recipients,veto_after_storing
  model/jobs/controller.cpp=decide
  model/jobs/job_judgement.cpp=judge_job
  model/jobs/lease.cpp=target_report,has_waited_long,monitor_looks_again
  model/jobs/reservation.cpp=needs_reservation
  model/machine/runner.cpp=silence_of
  model/methods/migration_progress.cpp=judge_copy
  model/methods/reconcile_judgement.cpp=judge_reconcile
  model/methods/settling.cpp=enforce,settle
  model/methods/start_judgement.cpp=judge_start
  model/methods/stop_judgement.cpp=judge_stop
  model/node/dependency_hold.cpp=begin_hold,revise_holds,judge_new_hold,may_forget_instance
  model/node/evacuation.cpp=step_evacuation
  model/node/heartbeat.cpp=note_heartbeat
  model/node/permission.cpp=refusal_in_adoption,may_start_with_host
  model/node/stop_refusal.cpp=refuses_stop
  model/placement/overfill.cpp=judge_departure
  fakes/node/migration.cpp=advance
  sim/definitions/stores.cpp=save_before_undefine,wake_watcher
  sim/world/stop_refusal.cpp=on_fail_of_refusal)
set(sound "")
foreach(pair ${behind_flaws})
  string(REGEX MATCH "^(.*)=(.*)$" parts ${pair})
  set(file ${PROJECT_SOURCE_DIR}/${CMAKE_MATCH_1})
  string(REPLACE "," ";" entries ${CMAKE_MATCH_2})
  list(TRANSFORM entries REPLACE "(.+)" "\\1=sound_\\1")
  set_source_files_properties(${file} PROPERTIES COMPILE_DEFINITIONS "${entries}")
  list(APPEND sound ${file})
endforeach()
set(stepper ${PROJECT_SOURCE_DIR}/model/machine/step.cpp)
set(feeds validate start stop probe reconcile shutdown migration settling act)
list(TRANSFORM feeds REPLACE "(.+)" "feed_\\1=flawed_feed_\\1")
set_source_files_properties(${stepper} PROPERTIES COMPILE_DEFINITIONS "${feeds}")
set_source_files_properties(${stepper} ${sound}
  TARGET_DIRECTORY xvm_model xvm_fakes xvm_sim_definitions xvm_sim_world
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # a member of its archive each

add_library(xvm_flaws OBJECT
  flawed_actions.cpp flawed_controller.cpp flawed_feeds.cpp misjudged.cpp mismeasured.cpp
  ${stepper} ${sound})
target_link_libraries(xvm_flaws PUBLIC xvm_build xvm_model xvm_fakes)

# The commands of xvm-sim, without its main, and whatever it links.
set(commands $<FILTER:$<TARGET_OBJECTS:xvm-sim>,EXCLUDE,xvm_sim.cpp>)
get_target_property(simulator xvm-sim LINK_LIBRARIES)
list(PREPEND simulator xvm_flaws)
xvm_room(sim_planted_bugs
  SOURCES counterexamples.cpp planted_bugs.cpp
  LINKS xvm_model_adversary xvm_sim_explore xvm_sim_replay)
xvm_program(xvm-flaws SOURCES xvm_flaws.cpp ${commands}
  LINKS xvm_sim_planted_bugs ${simulator})
if(NOT XVM_SANITIZE)
  xvm_long_test(flaws.none TIMEOUT_S 600
    COMMAND sim/flaws/no_flaws_test.sh $<TARGET_FILE:xvm-sim> $<TARGET_FILE:xvm-flaws>
    INPUTS bin/xvm-sim bin/xvm-flaws)
endif()
# Searches take minutes; all others find each kind of planted bug in seconds, also unoptimised.
xvm_test(planted_bugs_test OPTIMISED SANITIZED_FILTER By/*scenario_*:By/*seeds_*:By/*walks_*
  SOURCES planted_bugs_test.cpp ${commands}
  LINKS xvm_sim_planted_bugs ${simulator}
  INPUTS scenarios docs/developers/counterexamples.md)
target_compile_definitions(planted_bugs_test PRIVATE XVM_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
