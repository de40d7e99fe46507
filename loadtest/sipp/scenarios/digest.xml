<?xml version="1.0" encoding="UTF-8"?>
<!-- Calls a trunk that asks for a password. -->
<scenario name="digest">
  <!-- include start.xml -->
  <send retrans="500"><![CDATA[
    <!-- include invite.txt -->
    <!-- include sdp.txt -->
  ]]></send>
  <recv response="100" optional="true"/>
  <recv response="407" auth="true"/>
  <send><![CDATA[
    ACK sip:[service]@[server] SIP/2.0
    [last_Via:]
    [last_From:]
    [last_To:]
    Call-ID: [call_id]
    CSeq: [last_cseq_number] ACK
    Max-Forwards: 70
    Content-Length: 0
  ]]></send>
  <send retrans="500"><![CDATA[
    <!-- include invite.txt -->
    [authentication]
    <!-- include sdp.txt -->
  ]]></send>
  <!-- include answered.xml -->
  <pause/>
  <!-- include hang-up.xml -->
  <!-- include requests.xml -->
</scenario>
