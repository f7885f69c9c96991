// The settings whose values a bug report may contain. Each list has names between spaces.
#pragma once

#include <string_view>

namespace xvm::agent::harmless {

// XML attributes in Pacemaker's configuration, apart from `value`.
inline constexpr std::string_view cib_attributes =
    " id id-ref name class provider type template uname node rsc rsc-pattern rsc-role with-rsc"
    " with-rsc-role first then first-action then-action kind symmetrical score score-attribute role"
    " action sequential require-all ordering influence node-attribute resource-discovery ticket"
    " loss-policy attribute operation boolean-op value-source start end hours weekdays monthdays"
    " months interval timeout on-fail enabled record-pending start-delay interval-origin index"
    " devices target target-pattern target-attribute reference object-type path ";

// Cluster options, meta attributes and node attributes.
inline constexpr std::string_view pacemaker_options =
    " allow-migrate allow-unhealthy-nodes batch-limit clone-max clone-min clone-node-max"
    " cluster-delay cluster-infrastructure cluster-name cluster-recheck-interval concurrent-fencing"
    " cpu critical dc-deadtime dc-version enable-acl enable-startup-probes failure-timeout"
    " fence-reaction fencing-action fencing-enabled fencing-reaction fencing-timeout"
    " fencing-watchdog-timeout globally-unique have-watchdog host_memory hv_memory interleave"
    " is-managed last-lrm-refresh load-threshold maintenance maintenance-mode master-max"
    " master-node-max memory migration-limit migration-threshold multiple-active no-quorum-policy"
    " node-action-limit node-health-strategy notify on-fail ordered placement-strategy priority"
    " priority-fencing-delay promotable promoted-max promoted-node-max provides record-pending"
    " remote-addr remote-node requires resource-stickiness shutdown-escalation shutdown-lock"
    " shutdown-lock-limit standby start-failure-is-fatal startup-fencing stonith-action"
    " stonith-enabled stonith-max-attempts stonith-timeout stonith-watchdog-timeout"
    " stop-all-resources stop-orphan-actions stop-orphan-resources symmetric-cluster target-role"
    " timeout transition-delay OCF_CHECK_LEVEL ";

// Of the usual fence, storage and address agents, and of VirtualDomain.
inline constexpr std::string_view agent_parameters =
    " action activation_mode cidr_netmask config delay device devices directory drbd_resource"
    " force_stop force_unmount fstype hypervisor ip ipaddr ipport lanplus lvname method"
    " migration_transport nic pcmk_action_limit pcmk_delay_base pcmk_delay_max pcmk_host_argument"
    " pcmk_host_check pcmk_host_list pcmk_host_map pcmk_monitor_timeout pcmk_off_action"
    " pcmk_off_timeout pcmk_reboot_action pcmk_reboot_retries pcmk_reboot_timeout plug"
    " power_timeout power_wait server vg_access_mode vgname ";

inline constexpr std::string_view corosync_sections =
    " device heuristics interface logger_subsys logging net node nodelist nozzle quorum resources"
    " system totem ";

// Of corosync.conf, apart from ringN_addr.
inline constexpr std::string_view corosync_keys =
    " algorithm auto_tie_breaker auto_tie_breaker_node bindnetaddr cluster_name config_version"
    " consensus crypto_cipher crypto_hash crypto_model debug expected_votes fileline host"
    " ip_version join keyfile knet_link_priority knet_ping_interval knet_ping_timeout"
    " knet_pong_count knet_transport last_man_standing last_man_standing_window link_mode"
    " linknumber logfile max_messages mcastaddr mcastport model name netmtu nodeid port provider"
    " quorum_votes ringnumber rrp_mode secauth subsys sync_timeout syslog_facility tie_breaker"
    " timeout timestamp tls to_logfile to_stderr to_syslog token token_coefficient"
    " token_retransmits_before_loss_const transport two_node version votes wait_for_all ";

// XPath: what logs may repeat of a domain's XML, which itself is not collected.
inline constexpr const char* domain_names =
    "//domain/name | //domain/uuid | //domain/os/nvram | //domain/devices/*/target/@dev |"
    " //domain/devices//source/@*[name()='file' or name()='dev' or name()='pool' or"
    " name()='volume' or name()='bridge' or name()='network']";

}  // namespace xvm::agent::harmless
