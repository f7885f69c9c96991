# Example Prometheus alerting rules for `xvm status --metrics` (see man xvm). Add a copy of this
# file to rule_files in prometheus.yml and adjust the durations.
# Each node reports its view of all nodes, so the rules aggregate across nodes.
groups:
  - name: ha-xvm
    rules:
      # Nodes are not sampled at the same instant, and with peer_uri=none each node reports only on
      # itself.
      - alert: GuestRunsTwice
        expr: >
          max by (resource) (xvm_guest_copies) > 1
          or count by (resource) (max by (resource, node) (xvm_guest_state{state="running"})) > 1
          or 2 * max by (resource) (xvm_problem{problem="split-brain"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: >-
            split brain: {{ $labels.resource }} is running on {{ $value }} nodes;
            destroy the stale instance

      - alert: GuestIsPaused
        expr: >
          max by (resource, node, reason)
          (xvm_guest_state{state="paused", reason!~"migration|saving|postcopy"}) == 1
          or on (resource) max by (resource, node) (xvm_problem{problem="paused"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.resource }} is paused on {{ $labels.node }}: {{ $labels.reason }}"

      - alert: GuestIsOff
        expr: >
          (max by (resource) (xvm_guest_wanted) == 1 and max by (resource) (xvm_guest_copies) == 0)
          unless on (resource) xvm_guest_state{state=~"paused|migrating|unknown"}
          or max by (resource) (xvm_problem{problem="down"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.resource }} is not running: run xvm explain {{ $labels.resource }}"

      - alert: GuestHasNoExport
        expr: >
          (max by (resource) (xvm_guest_wanted) == 1
          unless on (resource) xvm_export_timestamp_seconds)
          or max by (resource) (xvm_export_peers) == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.resource }} cannot fail over: its definition is not saved"

      - alert: MigrationIsNotSettled
        expr: >
          min by (resource) (xvm_claim_settled) == 0
          or max by (resource) (xvm_problem{problem="unfinished-migration"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "a migration of {{ $labels.resource }} was interrupted: run xvm reconcile"

      - alert: MethodsFail
        expr: sum by (resource, method) (increase(xvm_failures_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.method }} of {{ $labels.resource }} failed: run xvm explain"

      - alert: HypervisorIsSilent
        expr: max by (node) (xvm_guest_state{state="unknown"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the hypervisor on {{ $labels.node }} is unreachable from some nodes"

      # All that `xvm status --problems` lists, apart from what an alert above tells of.
      - alert: CriticalProblem
        expr: >
          max by (problem, resource, node)
          (xvm_problem{severity="critical", problem!~"split-brain|paused|down"})
        for: 3m
        labels: {severity: critical}
        annotations: &problem
          summary: >-
            {{ or $labels.resource $labels.node "the cluster" }}: {{ $labels.problem }};
            run xvm status --problems

      - alert: LastingProblem
        expr: >
          max by (problem, resource, node)
          (xvm_problem{severity="warning", problem!="unfinished-migration"})
        for: 15m
        labels: {severity: warning}
        annotations: *problem

      - alert: MaintenanceIsForgotten
        expr: max by (problem, resource, node) (xvm_problem{severity="reminder"})
        for: 4h
        labels: {severity: warning}
        annotations: *problem

      - alert: MetricsAreOld
        expr: time() - xvm_metrics_timestamp_seconds > 300
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has stale metrics: check ha-xvm-metrics.timer"

      # From `xvm check`. Some faults are visible only on the affected node.
      - alert: GuestWouldNotRecover
        expr: max by (resource) (xvm_check_recovers{answer="no"}) == 1
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.resource }} would not recover from a node failure: run xvm check"

      - alert: GuestRecoveryIsUnknown
        expr: >
          max by (resource) (xvm_check_recovers{answer="unknown"}) == 1
          unless on (resource) xvm_check_recovers{answer=~"yes|no"}
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "cannot determine whether {{ $labels.resource }} would recover: run xvm check"

      - alert: GuestIsUnprotected
        expr: max(xvm_check_unprotected_guests) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} running guests are not protected: xvm check lists them"
