// What the page reads of xvm's JSON. Enumerations are strings, since later versions add words.

// xvm status: agent/status/situation.hpp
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
  banned: boolean;
  lacks: string[];
}

interface Situation {
  resource: string;
  domain: string;
  cluster: string;
  nodes: NodeSituation[];
  claim: { trouble: string; claim: { state: string; owner: string | null; resume_owed: boolean } };
  remarks: string[];
  errors: string[];
  order: string;
  copy: string;
  action: string;
  held: boolean;
  pending: string[];
}

// xvm check: agent/check/check_report.hpp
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
  asked_services?: boolean;
  rehearsed?: string;
  not_rehearsed?: string[];
}

// xvm plan: agent/operations/leave_plan.hpp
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

// xvm migrate, start, stop, drain and undrain: agent/operations/outcome.hpp
interface Outcome {
  planned: { resource: string; action: string; node: string; in_transition?: boolean }[];
  resources: { resource: string; state: string; node: string; problem: string }[];
  warnings: string[];
  summary: string;
  needs_attention: boolean;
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
