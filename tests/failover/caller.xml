<?xml version="1.0"?>
<!-- Calls, accepts re-INVITEs, and logs each media address of the node. The test sends the audio from port [field0]. -->
<scenario name="failover">
  <send retrans="500"><![CDATA[
    INVITE sip:[service]@[remote_ip]:[remote_port] SIP/2.0
    Via: SIP/2.0/[transport] [local_ip]:[local_port];branch=[branch]
    From: <sip:[field0]@[local_ip]>;tag=[call_number]
    To: <sip:[service]@[remote_ip]>
    Call-ID: [call_id]
    CSeq: 1 INVITE
    Contact: <sip:[local_ip]:[local_port]>
    Max-Forwards: 70
    Content-Type: application/sdp
    Content-Length: [len]

    v=0
    o=- 1 1 IN IP4 [local_ip]
    s=-
    c=IN IP4 [local_ip]
    t=0 0
    m=audio [field0] RTP/AVP 0
  ]]></send>
  <recv response="100" optional="true"/>
  <recv response="180" optional="true"/>
  <recv response="200"><action>
    <ereg regexp="c=IN IP4 ([0-9.]+).*m=audio ([0-9]+)" search_in="body" assign_to="all,ip,port"/>
  </action></recv>
  <send><![CDATA[
    ACK sip:[remote_ip]:[remote_port] SIP/2.0
    Via: SIP/2.0/[transport] [local_ip]:[local_port];branch=[branch]
    [last_From:]
    [last_To:]
    Call-ID: [call_id]
    CSeq: 1 ACK
    Max-Forwards: 70
    Content-Length: 0
  ]]></send>
  <label id="talking"/>
  <nop><action><log message="[field0] [$ip] [$port]"/></action></nop>
  <recv request="INVITE"><action>
    <ereg regexp="c=IN IP4 ([0-9.]+).*m=audio ([0-9]+)" search_in="body" assign_to="all,ip,port"/>
    <!-- SIPp sends responses to the call's destination, whatever Via says. -->
    <setdest host="[$ip]" port="5060" protocol="udp"/>
  </action></recv>
  <send retrans="500"><![CDATA[
    SIP/2.0 200 OK
    [last_Via:]
    [last_From:]
    [last_To:]
    [last_Call-ID:]
    [last_CSeq:]
    Contact: <sip:[local_ip]:[local_port]>
    Content-Type: application/sdp
    Content-Length: [len]

    v=0
    o=- 1 1 IN IP4 [local_ip]
    s=-
    c=IN IP4 [local_ip]
    t=0 0
    m=audio [field0] RTP/AVP 0
  ]]></send>
  <recv request="ACK" next="talking"/>
  <Reference variables="all"/>
</scenario>
