<send><![CDATA[
  ACK [$target] SIP/2.0
  <!-- include dialog.txt -->
  CSeq: [last_cseq_number] ACK
  Content-Length: 0
]]></send>
