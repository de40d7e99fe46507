<!-- include start.xml -->
<send retrans="500"><![CDATA[
  <!-- include invite.txt -->
  <!-- include sdp.txt -->
]]></send>
<!-- include answered.xml -->
