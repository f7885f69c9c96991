# Unit tests for the alerting rules. Run with: promtool test rules rules_test.yml
rule_files: [ha-xvm.rules.yml]
evaluation_interval: 1m
tests:
  - name: split brain that only n2 sees
    interval: 1m
    input_series:
      - {series: 'xvm_guest_copies{resource="web", instance="n1"}', values: '1x10'}
      - {series: 'xvm_guest_copies{resource="web", instance="n2"}', values: '1 1 2x8'}
    alert_rule_test:
      - {eval_time: 2m, alertname: GuestRunsTwice, exp_alerts: []}
      - eval_time: 4m
        alertname: GuestRunsTwice
        exp_alerts:
          - exp_labels: {severity: critical, resource: web}
            exp_annotations:
              summary: "split brain: web is running on 2 nodes; destroy the stale instance"

  - name: split brain on nodes that cannot see each other
    interval: 1m
    input_series:
      - series: 'xvm_guest_state{resource="web", node="n1", state="running", instance="n1"}'
        values: '1x10'
      - series: 'xvm_guest_state{resource="web", node="n2", state="running", instance="n2"}'
        values: '1x10'
    alert_rule_test:
      - eval_time: 3m
        alertname: GuestRunsTwice
        exp_alerts:
          - exp_labels: {severity: critical, resource: web}
            exp_annotations:
              summary: "split brain: web is running on 2 nodes; destroy the stale instance"

  - name: only its own node has the definition of web, and the peer of db is unreachable
    interval: 1m
    input_series:
      - {series: 'xvm_guest_wanted{resource="web"}', values: '1x20'}
      - {series: 'xvm_export_timestamp_seconds{resource="web"}', values: '1x20'}
      - {series: 'xvm_export_peers{resource="web"}', values: '0x20'}
      - {series: 'xvm_guest_wanted{resource="db"}', values: '1x20'}
      - {series: 'xvm_export_timestamp_seconds{resource="db"}', values: '1x20'}
    alert_rule_test:
      - eval_time: 11m
        alertname: GuestHasNoExport
        exp_alerts:
          - exp_labels: {severity: warning, resource: web}
            exp_annotations:
              summary: "web cannot fail over: its definition is not saved"

  - name: a pause on an I/O error alerts, a pause for migration does not
    interval: 1m
    input_series:
      - {series: 'xvm_guest_wanted{resource="web"}', values: '1x20'}
      - {series: 'xvm_guest_copies{resource="web"}', values: '0x20'}
      - series: 'xvm_guest_state{resource="web", node="n1", state="paused", reason="io-error"}'
        values: '1x20'
      - series: 'xvm_guest_state{resource="db", node="n1", state="paused", reason="migration"}'
        values: '1x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: GuestIsPaused
        exp_alerts:
          - exp_labels: {severity: critical, resource: web, node: n1, reason: io-error}
            exp_annotations: {summary: "web is paused on n1: io-error"}
      - {eval_time: 10m, alertname: GuestIsOff, exp_alerts: []}

  - name: a guest that should run is off, and its definition was never saved
    interval: 1m
    input_series:
      - {series: 'xvm_guest_wanted{resource="web"}', values: '1x20'}
      - {series: 'xvm_guest_copies{resource="web"}', values: '0x20'}
      - series: 'xvm_guest_state{resource="web", node="n1", state="off", reason=""}'
        values: '1x20'
      - {series: 'xvm_guest_wanted{resource="spare"}', values: '0x20'}
      - {series: 'xvm_guest_copies{resource="spare"}', values: '0x20'}
    alert_rule_test:
      - {eval_time: 4m, alertname: GuestIsOff, exp_alerts: []}
      - eval_time: 6m
        alertname: GuestIsOff
        exp_alerts:
          - exp_labels: {severity: critical, resource: web}
            exp_annotations: {summary: "web is not running: run xvm explain web"}
      - eval_time: 11m
        alertname: GuestHasNoExport
        exp_alerts:
          - exp_labels: {severity: warning, resource: web}
            exp_annotations:
              summary: "web cannot fail over: its definition is not saved"

  - name: the first failure alerts, and so do stale metrics
    interval: 1m
    input_series:
      - {series: 'xvm_failures_total{resource="web", method="start"}', values: '0x5 1x30'}
      - {series: 'xvm_metrics_timestamp_seconds{instance="n1"}', values: '0x20'}
    alert_rule_test:
      - {eval_time: 4m, alertname: MethodsFail, exp_alerts: []}
      - eval_time: 8m
        alertname: MethodsFail
        exp_alerts:
          - exp_labels: {severity: warning, resource: web, method: start}
            exp_annotations: {summary: "start of web failed: run xvm explain"}
      - {eval_time: 30m, alertname: MethodsFail, exp_alerts: []}
      - eval_time: 6m
        alertname: MetricsAreOld
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1}
            exp_annotations:
              summary: "n1 has stale metrics: check ha-xvm-metrics.timer"

  - name: one node is enough to report a fault or to give a definite answer
    interval: 1m
    input_series:
      - {series: 'xvm_check_recovers{instance="n1", resource="web", answer="yes"}', values: '1x70'}
      - {series: 'xvm_check_recovers{instance="n2", resource="web", answer="no"}', values: '1x70'}
      - {series: 'xvm_check_recovers{instance="n1", resource="db", answer="yes"}', values: '1x70'}
      - series: 'xvm_check_recovers{instance="n2", resource="db", answer="unknown"}'
        values: '1x70'
      - {series: 'xvm_check_unprotected_guests{instance="n1"}', values: '2x70'}
    alert_rule_test:
      - eval_time: 16m
        alertname: GuestWouldNotRecover
        exp_alerts:
          - exp_labels: {severity: critical, resource: web}
            exp_annotations: {summary: "web would not recover from a node failure: run xvm check"}
      - {eval_time: 40m, alertname: GuestRecoveryIsUnknown, exp_alerts: []}
      - eval_time: 65m
        alertname: GuestIsUnprotected
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "2 running guests are not protected: xvm check lists them"}

  - name: a problem alerts once, whichever nodes report it, and only if it lasts
    interval: 1m
    input_series:
      - series: 'xvm_problem{instance="n1", problem="cut-off", severity="critical", resource="web", node="n1"}'
        values: '1x40'
      - series: 'xvm_problem{instance="n2", problem="cut-off", severity="critical", resource="web", node="n1"}'
        values: '1x40'
      - series: 'xvm_problem{instance="n2", problem="node-offline", severity="warning", node="n3"}'
        values: '1x10 stale'
    alert_rule_test:
      - {eval_time: 2m, alertname: CriticalProblem, exp_alerts: []}
      - eval_time: 4m
        alertname: CriticalProblem
        exp_alerts:
          - exp_labels: {severity: critical, problem: cut-off, resource: web, node: n1}
            exp_annotations: {summary: "web: cut-off; run xvm status --problems"}
      - {eval_time: 16m, alertname: LastingProblem, exp_alerts: []}
