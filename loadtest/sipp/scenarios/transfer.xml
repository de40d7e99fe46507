<?xml version="1.0" encoding="UTF-8"?>
<!-- Talks, then transfers the call by REFER, and hangs up when a NOTIFY reports the target's answer. -->
<scenario name="transfer">
  <!-- include call.xml -->
  <pause/>
  <send retrans="500"><![CDATA[
    REFER [$target] SIP/2.0
    <!-- include dialog.txt -->
    CSeq: [cseq] REFER
    Contact: <sip:sipp@[local_ip]:[local_port];transport=[via]>
    Refer-To: <tel:[service]>
    Content-Length: 0
  ]]></send>
  <recv response="202"/>
  <!-- NOTIFY may overtake the 202, so only the part for requests reads it. This loop waits 320 times, or 32 s. -->
  <label id="waiting"/>
  <nop><action>
    <add assign_to="waits" value="1"/>
    <test assign_to="may_wait" variable="waits" compare="less_than_equal" value="320"/>
  </action></nop>
  <pause milliseconds="100"/>
  <nop test="transferred" next="leave"/>
  <nop test="may_wait" next="waiting"/>
  <nop next="end"/>
  <!-- A jump back to a step obeys the `next` of the step before it, so that one must have none. -->
  <nop/>
  <label id="leave"/>
  <!-- Tandem hangs up itself after that NOTIFY. A BYE that crosses its own would get 481. -->
  <pause milliseconds="2000"/>
  <!-- include hang-up.xml -->
  <!-- include requests.xml -->
</scenario>
