<?xml version="1.0" encoding="UTF-8"?>
<!-- The caller of the recipes. It makes a noise, dials the digits of `-set digits 42#`, accepts a transfer, and stays until
     Tandem hangs up. `-d` sets the pause before each digit, in milliseconds. Run it from the repository's root. -->
<scenario name="caller">
  <Global variables="digits"/>
  <send retrans="500"><![CDATA[
    INVITE sip:[service]@[remote_ip]:[remote_port] SIP/2.0
    Via: SIP/2.0/UDP [local_ip]:[local_port];branch=[branch]
    From: <sip:+14155550111@[local_ip]>;tag=[pid]
    To: <sip:[service]@[remote_ip]>
    Call-ID: [call_id]
    Max-Forwards: 70
    CSeq: [cseq] INVITE
    Contact: <sip:sipp@[local_ip]:[local_port]>
    Content-Type: application/sdp
    Content-Length: [len]

    v=0
    o=- 1 1 IN IP4 [local_ip]
    s=-
    c=IN IP4 [local_ip]
    t=0 0
    m=audio [rtpstream_audio_port] RTP/AVP 0
  ]]></send>
  <recv response="100" optional="true"/>
  <recv response="180" optional="true"/>
  <recv response="200" rrs="true"><action>
    <ereg regexp=".*" search_in="hdr" header="To:" assign_to="to"/>
    <!-- Any bytes are valid G.711, so this file serves as the voice. -->
    <exec rtp_stream="docs/recipes/helpers/caller.xml,-1,0"/>
  </action></recv>
  <send><![CDATA[
    ACK [next_url] SIP/2.0
    Via: SIP/2.0/UDP [local_ip]:[local_port];branch=[branch]
    From: <sip:+14155550111@[local_ip]>;tag=[pid]
    To:[$to]
    Call-ID: [call_id]
    Max-Forwards: 70
    CSeq: [cseq] ACK
    Content-Length: 0
  ]]></send>

  <!-- The digits go by INFO, because SIPp needs root to send RFC 4733 events. -->
  <label id="dial"/>
  <nop test="is_done" next="listen"><action>
    <assignstr assign_to="rest" value="[$digits]"/>
    <ereg regexp="^$" search_in="var" variable="rest" assign_to="is_done"/>
    <ereg regexp="(.)(.*)" search_in="var" variable="rest" assign_to="match,digit,digits"/>
  </action></nop>
  <pause/>
  <send retrans="500"><![CDATA[
    INFO [next_url] SIP/2.0
    Via: SIP/2.0/UDP [local_ip]:[local_port];branch=[branch]
    From: <sip:+14155550111@[local_ip]>;tag=[pid]
    To:[$to]
    Call-ID: [call_id]
    Max-Forwards: 70
    CSeq: [cseq] INFO
    Content-Type: application/dtmf-relay
    Content-Length: [len]

    Signal=[$digit]
    Duration=100
  ]]></send>
  <recv response="200" next="dial"/>

  <!-- SIPp also jumps here when a request arrives while it dials. -->
  <label id="_unexp.main"/>
  <label id="listen"/>
  <recv response="200" optional="true"/>
  <recv request="BYE" optional="true" next="bye"/>
  <recv request="REFER"/>
  <send><![CDATA[
    SIP/2.0 202 Accepted
    [last_Via:]
    [last_From:]
    [last_To:]
    [last_Call-ID:]
    [last_CSeq:]
    Contact: <sip:sipp@[local_ip]:[local_port]>
    Content-Length: 0
  ]]></send>
  <!-- The target is not called: the transfer is reported as a success at once. -->
  <send><![CDATA[
    NOTIFY [next_url] SIP/2.0
    Via: SIP/2.0/UDP [local_ip]:[local_port];branch=[branch]
    From: <sip:+14155550111@[local_ip]>;tag=[pid]
    To:[$to]
    Call-ID: [call_id]
    Max-Forwards: 70
    CSeq: [cseq] NOTIFY
    Contact: <sip:sipp@[local_ip]:[local_port]>
    Event: refer
    Subscription-State: terminated;reason=noresource
    Content-Type: message/sipfrag
    Content-Length: [len]

    SIP/2.0 200 OK
  ]]></send>
  <recv response="200" optional="true"/>
  <recv request="BYE"/>

  <label id="bye"/>
  <send><![CDATA[
    SIP/2.0 200 OK
    [last_Via:]
    [last_From:]
    [last_To:]
    [last_Call-ID:]
    [last_CSeq:]
    Content-Length: 0
  ]]></send>
  <Reference variables="match"/>
</scenario>
