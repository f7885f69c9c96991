// What the page reads of xvm's JSON. Enumerations are strings, since later versions add words.
// Optional keys are missing in earlier versions.

// xvm status: agent/cluster/survey/situation.hpp
interface NodeSituation {
  node: string;
  guest: { activity: string };
  trouble: string;
  member: boolean | null;
  online: boolean | null;
  asked: boolean;
  version: string;
  standby: boolean;
  draining?: boolean;
  unclean?: boolean;
  pending?: boolean;
  failed_fencing?: boolean;
  faults?: { fault: string; text: string; resource?: string }[];
  banned: boolean;
  lacks: string[];
}

interface Situation {
  resource: string;
  group: string;
  domain: string;
  asked_on: string;
  cluster: string;
  nodes: NodeSituation[];
  claim: { trouble: string; claim: { state: string; owner: string | null; resume_owed: boolean } };
  remarks: string[];
  errors: string[];
  order: string;
  copy: string;
  action: string;
  held: boolean;
  blocked?: boolean;
  pending?: string[];
  state?: string;
  problems?: string[];
  quorate?: boolean | null;
  maintenance_mode?: boolean;
  lacks_quorum?: boolean;
}

// xvm capacity: agent/command/lifecycle/capacity_command.hpp
interface NodeCapacity {
  node: string;
  online: boolean;
  pool: string;
  capacity_mib: number | null;
  used_mib: number;
}

interface CapacityReport {
  on: boolean;
  overcommit: string | number;
  nodes: NodeCapacity[];
}

// xvm rule: agent/command/cli/commands/rule.cpp
interface Rule {
  id: string;
  resources: string[];
  met: boolean | null;
  text: string;
}

// xvm set: agent/command/operations/guest_settings.hpp
interface GuestSetting {
  name: string;
  value: string;
  default: boolean;
  meaning: string;
}

// xvm check: agent/command/check/check_report.hpp
interface CheckFinding {
  severity: string;
  resource: string;
  node: string;
  text: string;
  fix: string;
}

interface GuestOutlook {
  resource: string;
  guest: string;
  runs_on: string;
  recovers: string;
  recovers_on: string;
  migrates_live: boolean | null;
  nodes: { node: string; state: string }[];
}

interface CheckReport {
  asked_on: string;
  nodes: string[];
  guests: GuestOutlook[];
  findings: CheckFinding[];
  unprotected?: { guest: string; node: string }[];
  fencing?: string;
  asked_services?: boolean;
  rehearsed?: string;
  not_rehearsed?: string[];
}

// xvm plan: agent/command/operations/leave_plan.hpp
interface LeavingGuest {
  resource: string;
  how: string;
  from: string;
  to: string;
  because: string;
  lacks: string[];
  paused: boolean;
  warning: string;
}

interface LeavePlan {
  guests: LeavingGuest[];
}

// The commands that change something: agent/command/operations/outcome.hpp
interface Outcome {
  planned: { resource: string; action: string; node: string; in_transition?: boolean }[];
  resources: { resource: string; state: string; node: string; problem: string }[];
  warnings: string[];
  summary: string;
  needs_attention: boolean;
  text?: string; // no key of xvm: the output of a command without --json
}

// xvm history
interface HistoryEvent {
  time_ms: number;
  resource: string;
  guest: string;
  text: string;
}

interface Period {
  resource: string;
  state: string;
  node: string;
  from_ms: number;
  to_ms: number;
}

interface Availability {
  resource: string;
  observed_ms: number;
  downtime_ms: number;
  outages: number;
  estimated: boolean;
  ppm: number;
}

interface ClusterHistory {
  not_asked: string[];
  events: HistoryEvent[];
  periods: Period[];
  availability: Availability[];
}

interface ListedNode {
  name: string;
  state: string;
  drained_ms: number;
  drained_by: string;
  reason: string;
  problems: { problem: string; text: string }[];
  safe_to_reboot: boolean;
  obstacles: string[];
}

interface NodeList {
  nodes: ListedNode[];
}

interface ListedJob {
  id: number;
  resource: string; // empty: a drain
  goal: string;
  state: string;
  from: string;
  to: string;
  user: string;
  time_ms: number;
  reason: string;
}
