<send retrans="500"><![CDATA[
  INVITE [$target] SIP/2.0
  <!-- include dialog.txt -->
  CSeq: [cseq] INVITE
  <!-- include sdp.txt -->
  a=[$direction]
]]></send>
<recv response="100" optional="true"/>
