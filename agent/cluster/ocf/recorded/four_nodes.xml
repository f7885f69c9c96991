<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="10" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
<configuration><crm_config><cluster_property_set id="o"><nvpair id="p" name="stonith-enabled" value="true"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/><node id="3" uname="n3"/><node id="4" uname="n4"/></nodes>
<resources>
<primitive id="fencing" class="stonith" type="fence_lab"/>
<primitive id="vm1" class="ocf" provider="ha-xvm" type="guest"><meta_attributes id="vm1-meta"><nvpair id="vm1-am" name="allow-migrate" value="true"/></meta_attributes>
<operations><op id="m" name="monitor" interval="10s"/></operations></primitive>
<primitive id="vm2" class="ocf" provider="ha-xvm" type="guest"/></resources><constraints/></configuration>
<status>
<node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>
<lrm_resource id="vm1" type="guest" class="ocf" provider="ha-xvm">
<lrm_rsc_op id="vm1_last_0" operation_key="vm1_start_0" operation="start" crm-debug-origin="x" crm_feature_set="3.16.1" transition-key="1:1:0:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" transition-magic="0:0;1:1:0:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" on_node="n1" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1" exec-time="0" queue-time="0" op-digest="x"/>
</lrm_resource></lrm_resources></lrm></node_state>
<node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="2"><lrm_resources>
<lrm_resource id="vm2" type="guest" class="ocf" provider="ha-xvm">
<lrm_rsc_op id="vm2_last_0" operation_key="vm2_start_0" operation="start" crm-debug-origin="x" crm_feature_set="3.16.1" transition-key="1:1:0:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" transition-magic="-1:193;1:1:0:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" on_node="n2" call-id="-1" rc-code="193" op-status="-1" interval="0" last-rc-change="1" exec-time="0" queue-time="0" op-digest="x"/>
</lrm_resource></lrm_resources></lrm></node_state>
<node_state id="3" uname="n3" in_ccm="false" crmd="offline" join="down" expected="member"/>
<node_state id="4" uname="n4" in_ccm="false" crmd="offline" join="down" expected="down"/>
</status></cib>
