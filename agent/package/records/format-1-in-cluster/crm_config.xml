<crm_config>
  <cluster_property_set id="options">
    <nvpair id="options-stonith-enabled" name="stonith-enabled" value="true"/>
    <nvpair id="options-stonith-action" name="stonith-action" value="off"/>
    <nvpair id="options-stonith-timeout" name="stonith-timeout" value="30s"/>
    <nvpair id="options-dc-deadtime" name="dc-deadtime" value="1s"/>
    <nvpair id="options-cluster-recheck-interval" name="cluster-recheck-interval" value="60s"/>
  </cluster_property_set>
  <cluster_property_set id="cib-bootstrap-options">
    <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
    <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
    <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
    <nvpair id="cib-bootstrap-options-cluster-name" name="cluster-name" value="xvm-lab"/>
  </cluster_property_set>
  <cluster_property_set id="ha-xvm-guest.11111111-2222-4333-8444-555555555555">
    <nvpair id="ha-xvm-guest.11111111-2222-4333-8444-555555555555.1" name="ha-xvm-guest.11111111-2222-4333-8444-555555555555" value="{&quot;record&quot;: &quot;guest-owner&quot;,&quot;format&quot;: 1,&quot;resource&quot;: &quot;web&quot;,&quot;uuid&quot;: &quot;11111111-2222-4333-8444-555555555555&quot;,&quot;nonce&quot;: &quot;c6a4f0b151c628f3c1c532bb6d6b6bd2&quot;}"/>
  </cluster_property_set>
  <cluster_property_set id="ha-xvm-claim.web">
    <nvpair id="ha-xvm-claim.web.1" name="ha-xvm-claim.web" value="{&quot;record&quot;: &quot;claim&quot;,&quot;format&quot;: 1,&quot;claim&quot;: {&quot;epoch&quot;: 1,&quot;state&quot;: &quot;held&quot;,&quot;owner&quot;: &quot;n2&quot;,&quot;other&quot;: null,&quot;resume_owed&quot;: false},&quot;nonce&quot;: &quot;300767cba79b585a39973ef59907deb8&quot;,&quot;writer&quot;: &quot;n2&quot;,&quot;resource&quot;: &quot;web&quot;,&quot;uuid&quot;: &quot;11111111-2222-4333-8444-555555555555&quot;,&quot;written&quot;: &quot;2026-12-25T19:01:35Z&quot;}"/>
  </cluster_property_set>
</crm_config>
