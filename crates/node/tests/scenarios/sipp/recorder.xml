<?xml version="1.0" encoding="UTF-8" ?>
<!DOCTYPE scenario SYSTEM "sipp.dtd">
<scenario name="a SIPREC recorder that takes two streams">
  <recv request="INVITE">
    <action>
      <ereg regexp="siprec" search_in="hdr" header="Require:" check_it="true" assign_to="found"/>
      <ereg regexp=";\+sip\.src" search_in="hdr" header="Contact:" check_it="true" assign_to="found"/>
      <ereg regexp="multipart/mixed" search_in="hdr" header="Content-Type:" check_it="true" assign_to="found"/>
      <ereg regexp="a=sendonly..a=label:1.*a=sendonly..a=label:2" search_in="msg" check_it="true" assign_to="found"/>
      <ereg regexp="rs-metadata.xml..Content-Disposition: recording-session" search_in="msg" check_it="true" assign_to="found"/>
      <ereg regexp="aor=.sip:anna@.*aor=.sip:100@" search_in="msg" check_it="true" assign_to="found"/>
    </action>
  </recv>
  <send retrans="500">
    <![CDATA[
      SIP/2.0 200 OK
      [last_Via:]
      [last_From:]
      [last_To:];tag=[call_number]
      [last_Call-ID:]
      [last_CSeq:]
      Contact: <sip:[local_ip]:[local_port];transport=[transport]>;+sip.srs
      Content-Type: application/sdp
      Content-Length: [len]

      v=0
      o=- 1 1 IN IP[local_ip_type] [local_ip]
      s=-
      c=IN IP[media_ip_type] [media_ip]
      t=0 0
      m=audio {first} RTP/AVP 0
      a=recvonly
      a=label:1
      m=audio {second} RTP/AVP 8
      a=recvonly
      a=label:2

    ]]>
  </send>
  <recv request="ACK"/>
  <label id="session"/>
  <recv request="BYE" optional="true" next="end"/>
  <recv request="OPTIONS"/>
  <send next="session">
    <![CDATA[
      SIP/2.0 200 OK
      [last_Via:]
      [last_From:]
      [last_To:]
      [last_Call-ID:]
      [last_CSeq:]
      Content-Length: 0

    ]]>
  </send>
  <label id="end"/>
  <send>
    <![CDATA[
      SIP/2.0 200 OK
      [last_Via:]
      [last_From:]
      [last_To:]
      [last_Call-ID:]
      [last_CSeq:]
      Content-Length: 0

    ]]>
  </send>
</scenario>
