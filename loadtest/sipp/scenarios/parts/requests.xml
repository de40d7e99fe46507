<!-- SIPp jumps here with any message that the scenario does not expect. Each request is answered, and the scenario
     continues where it was. Any other message, such as a refusal, fails the call. -->
<label id="_unexp.main"/>
<recv request="OPTIONS" optional="true" next="accept"><action><log message="request OPTIONS"/></action></recv>
<recv request="INFO" optional="true" next="accept"><action><log message="request INFO"/></action></recv>
<recv request="NOTIFY" optional="true" next="accept"><action>
  <log message="request NOTIFY"/>
  <ereg regexp="SIP/2.0 2" search_in="body" assign_to="transferred"/>
</action></recv>
<recv request="UPDATE" optional="true" next="refresh"><action><log message="request UPDATE"/></action></recv>
<recv request="REFER" optional="true" next="refer"><action><log message="request REFER"/></action></recv>
<recv request="BYE" optional="true" next="bye"><action><log message="request BYE"/></action></recv>
<recv request="ACK" optional="true" next="resume"/>
<recv request="INVITE"><action>
  <log message="request INVITE"/>
  <!-- include target.xml -->
  <ereg regexp="^ *SIP/2.0/UDP ([^:; ]+):([0-9]+)" search_in="hdr" header="Via:" assign_to="is_udp,host,port"/>
</action></recv>
<!-- After a hand-over or failover, the re-INVITE comes from another gateway. SIPp ignores Via and Contact. -->
<nop condexec="is_udp"><action><setdest host="[$host]" port="[$port]" protocol="udp"/></action></nop>
<send><![CDATA[
  SIP/2.0 200 OK
  <!-- include response.txt -->
  [last_Session-Expires:]
  <!-- include sdp.txt -->
  a=[$direction]
]]>
  <!-- include resume.xml -->
</send>

<label id="refresh"/>
<send><![CDATA[
  SIP/2.0 200 OK
  <!-- include response.txt -->
  [last_Session-Expires:]
  Contact: <sip:sipp@[local_ip]:[local_port];transport=[via]>
  Content-Length: 0
]]>
  <!-- include resume.xml -->
</send>

<label id="accept"/>
<send><![CDATA[
  <!-- include ok.txt -->
]]>
  <!-- include resume.xml -->
</send>

<!-- The target is not called: the transfer is reported as a success at once (RFC 3515 §2.4.4). -->
<label id="refer"/>
<send><![CDATA[
  SIP/2.0 202 Accepted
  <!-- include response.txt -->
  Contact: <sip:sipp@[local_ip]:[local_port];transport=[via]>
  Content-Length: 0
]]></send>
<send retrans="500"><![CDATA[
  NOTIFY [$target] SIP/2.0
  <!-- include dialog.txt -->
  CSeq: [cseq] NOTIFY
  Contact: <sip:sipp@[local_ip]:[local_port];transport=[via]>
  Event: refer
  Subscription-State: terminated;reason=noresource
  Content-Type: message/sipfrag
  Content-Length: [len]

  SIP/2.0 200 OK
]]></send>
<recv response="200" next="resume"><action><assign assign_to="transferred" value="1"/></action></recv>

<!-- A call that Tandem ends has only completed if it was transferred. -->
<label id="bye"/>
<send><![CDATA[
  <!-- include ok.txt -->
]]></send>
<nop test="transferred" next="completed"/>
<nop next="end"/>

<label id="resume"/>
<nop>
  <!-- include resume.xml -->
</nop>

<label id="completed"/>
<nop><action><log message="completed [call_id]"/></action></nop>
<label id="end"/>
