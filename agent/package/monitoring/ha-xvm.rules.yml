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
          summary: "{{ $labels.resource }} stands still on {{ $labels.node }}: {{ $labels.reason }}"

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
          summary: "{{ $labels.resource }} can start nowhere else: no definition of it is exported"

      - alert: MigrationIsNotSettled
        expr: min by (resource) (xvm_claim_settled) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "a migration of {{ $labels.resource }} was cut short: xvm reconcile settles it"

      - alert: MethodsFail
        expr: sum by (resource, method) (increase(xvm_failures_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.method }} of {{ $labels.resource }} failed: xvm explain tells why"

      - alert: HypervisorIsSilent
        expr: max by (node) (xvm_guest_state{state="unknown"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the hypervisor of {{ $labels.node }} does not answer to all of its peers"

      - alert: MetricsAreOld
        expr: time() - xvm_metrics_timestamp_seconds > 300
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} tells nothing new of its guests: ha-xvm-metrics.timer"
