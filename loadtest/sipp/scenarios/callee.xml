<?xml version="1.0" encoding="UTF-8"?>
<!-- Answers an outbound call, sends a tone, and hangs up. -->
<scenario name="callee">
  <recv request="INVITE" rrs="true"><action>
    <ereg regexp=".*" search_in="hdr" header="To:" assign_to="called"/>
    <assignstr assign_to="local" value="[$called];tag=[pid]-[call_number]"/>
    <ereg regexp=".*" search_in="hdr" header="From:" assign_to="remote"/>
    <!-- include target.xml -->
  </action></recv>
  <send retrans="500"><![CDATA[
    SIP/2.0 200 OK
    [last_Via:]
    [last_Record-Route:]
    From:[$remote]
    To:[$local]
    [last_Call-ID:]
    [last_CSeq:]
    <!-- include sdp.txt -->
  ]]></send>
  <recv request="ACK"/>
  <!-- include audio.xml -->
  <pause/>
  <!-- include hang-up.xml -->
  <!-- include requests.xml -->
</scenario>
