<send retrans="500"><![CDATA[
  BYE [$target] SIP/2.0
  <!-- include dialog.txt -->
  CSeq: [cseq] BYE
  Content-Length: 0
]]></send>
<recv response="200" next="completed"/>
