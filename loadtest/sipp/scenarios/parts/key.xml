<send retrans="500"><![CDATA[
  INFO [$target] SIP/2.0
  <!-- include dialog.txt -->
  CSeq: [cseq] INFO
  Content-Type: application/dtmf-relay
  Content-Length: [len]

  Signal=[$key]
  Duration=100
]]></send>
<recv response="200"/>
