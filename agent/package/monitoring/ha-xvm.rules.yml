# Alert rules for Prometheus over the metrics of `xvm status --metrics` (man xvm). An example: copy
# it where rule_files of prometheus.yml look, and choose your own times.
# Each node tells what it sees of all nodes, so whoever sees most counts.
groups:
  - name: ha-xvm
    rules:
      # The nodes are not looked at in the same instant, and with peer_uri=none each sees only
      # itself.
      - alert: GuestRunsTwice
        expr: >
          max by (resource) (xvm_guest_copies) > 1
          or count by (resource) (max by (resource, node) (xvm_guest_state{state="running"})) > 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.resource }} runs on {{ $value }} nodes: destroy the wrong copy"

      - alert: GuestIsPaused
        expr: >
          max by (resource, node, reason)
          (xvm_guest_state{state="paused", reason!~"migration|saving|postcopy"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.resource }} is paused on {{ $labels.node }}: {{ $labels.reason }}"

      - alert: GuestIsOff
        expr: >
          (max by (resource) (xvm_guest_wanted) == 1 and max by (resource) (xvm_guest_copies) == 0)
          unless on (resource) xvm_guest_state{state=~"paused|migrating|unknown"}
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.resource }} runs nowhere: xvm explain {{ $labels.resource }}"

      - alert: GuestHasNoExport
        expr: >
          (max by (resource) (xvm_guest_wanted) == 1
          unless on (resource) xvm_export_timestamp_seconds)
          or max by (resource) (xvm_export_peers) == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.resource }} cannot start elsewhere: its definition is not saved"

      - alert: MigrationIsNotSettled
        expr: min by (resource) (xvm_claim_settled) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "a migration of {{ $labels.resource }} was interrupted: run xvm reconcile"

      - alert: MethodsFail
        expr: sum by (resource, method) (increase(xvm_failures_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.method }} of {{ $labels.resource }} failed: see xvm explain"

      - alert: HypervisorIsSilent
        expr: max by (node) (xvm_guest_state{state="unknown"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the hypervisor of {{ $labels.node }} is unreachable from some nodes"

      - alert: MetricsAreOld
        expr: time() - xvm_metrics_timestamp_seconds > 300
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has outdated metrics: check ha-xvm-metrics.timer"

      # From `xvm check`. Some faults are visible only on the node that has them.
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
          summary: "no node can tell whether {{ $labels.resource }} would recover: run xvm check"

      - alert: GuestIsUnprotected
        expr: max(xvm_check_unprotected_guests) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} running guests are not protected: xvm check lists them"
